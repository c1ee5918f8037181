/** Implements the `waitFor…` methods of test brokers and clusters. */
import { DescribeTransactions } from '../../wire/messages/index.ts';
import type { GroupMember, WaitOptions } from '../api/index.ts';
import { describeGroup, lagOf } from '../access/groups.ts';
import type { TestTarget } from '../access/target.ts';
import type { Activity } from './waiting.ts';

export class WaitMethods {
  readonly #broker: TestTarget;
  readonly #activity: Activity;

  readonly #explain: (groupId: string) => readonly string[];

  constructor(broker: TestTarget, activity: Activity, explain: (groupId: string) => readonly string[]) {
    this.#explain = explain;
    this.#broker = broker;
    this.#activity = activity;
  }

  async topic(name: string, { timeout }: WaitOptions): Promise<void> {
    await this.#activity.until(async () => (await this.#broker.ready()).image().topics.byName(name), {
      timeout,
      missing: () => `topic ${name} does not exist`,
    });
  }

  async group(
    groupId: string,
    { members, timeout }: WaitOptions & { readonly members?: number },
  ): Promise<readonly GroupMember[]> {
    const wanted = members === undefined ? 'members' : `${members} ${members === 1 ? 'member' : 'members'}`;
    return this.#activity.until(
      async () => {
        const group = await describeGroup(await this.#broker.ready(), groupId);
        const isWanted = members === undefined ? group?.members.length !== 0 : group?.members.length === members;
        if (group?.state !== 'Stable' || !isWanted) return undefined;
        return group.members.map(({ memberId, clientId }) => ({ memberId, clientId }));
      },
      {
        timeout,
        missing: async () => {
          const group = await describeGroup(await this.#broker.ready(), groupId);
          const now = group === undefined ? 'does not exist' : `is ${group.state} with ${group.members.length}`;
          return [`group ${groupId} ${now}, not Stable with ${wanted}`, ...this.#explain(groupId)].join('\n');
        },
      },
    );
  }

  async zeroLag(
    groupId: string,
    { topics, timeout }: WaitOptions & { readonly topics?: readonly string[] },
  ): Promise<void> {
    const lag = async (): Promise<ReadonlyMap<string, number> | undefined> =>
      lagOf(await this.#broker.ready(), groupId, topics);
    await this.#activity.until(
      async () => {
        const now = await lag();
        return now !== undefined && [...now.values()].every((records) => records === 0) ? true : undefined;
      },
      {
        timeout,
        missing: async () => {
          const behind = [...((await lag()) ?? [])].filter(([, records]) => records > 0);
          if (behind.length === 0) return `group ${groupId} has committed nothing`;
          return `group ${groupId} has unread records: ${behind.map(([at, records]) => `${records} in ${at}`).join(', ')}`;
        },
      },
    );
  }

  async transaction(transactionalId: string, { timeout }: WaitOptions): Promise<'committed' | 'aborted'> {
    const stateNow = async (): Promise<string> => {
      const broker = await this.#broker.ready();
      const answer = await broker.request(DescribeTransactions, { transactionalIds: [transactionalId] });
      return answer.transactionStates[0]?.transactionState ?? '';
    };
    return this.#activity.until(
      async () => {
        const state = await stateNow();
        return state === 'CompleteCommit' ? 'committed' : state === 'CompleteAbort' ? 'aborted' : undefined;
      },
      {
        timeout,
        missing: async () => `the transaction of ${transactionalId} has not ended: ${(await stateNow()) || 'unknown'}`,
      },
    );
  }
}
