import { ListTransactions } from '../../wire/messages/index.ts';
import type { AdvanceOptions, BrokerClock } from '../api/index.ts';
import type { ConnectedMembers } from '../traffic/connected-members.ts';
import { milliseconds } from '../input/duration.ts';
import type { RestartableBroker } from './restartable-broker.ts';
import type { BrokerOrCluster } from '../access/target.ts';
import type { Activity } from '../waits/waiting.ts';

/** Transactions whose markers are being written, such as those that have timed out. */
async function endingTransactions(broker: BrokerOrCluster): Promise<readonly string[]> {
  const { transactionStates } = await broker.request(ListTransactions, {
    stateFilters: ['PrepareAbort', 'PrepareCommit'],
    producerIdFilters: [],
  });
  return transactionStates.map(({ transactionalId }) => transactionalId);
}

/** The clock of a test broker: real time plus all advances. */
export function brokerClock(broker: RestartableBroker, members: ConnectedMembers, activity: Activity): BrokerClock {
  return {
    now: () => broker.clock.now(),
    get ahead() {
      return broker.clock.aheadMs;
    },
    async advance(duration: string | number, { expire = [] }: AdvanceOptions = {}): Promise<void> {
      if (expire !== true && !Array.isArray(expire)) throw new Error('expire must be true or a list of groups');
      const ms = milliseconds(duration);
      const running = await broker.ready();
      if (expire !== true) running.postponeTimeouts(members.ids(expire), ms);
      broker.clock.advance(ms);
      let ending: readonly string[] = [];
      await activity.until(
        async () => {
          ending = await endingTransactions(running);
          return ending.length === 0 ? true : undefined;
        },
        { missing: () => `transactions are still being ended: ${ending.join(', ')}` },
      );
      await running.cleanLogs();
      activity.changed();
    },
  };
}
