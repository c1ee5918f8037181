import { beforeEach, describe, expect, test } from '@jest/globals';
import { ErrorCode } from '../../wire/index.ts';
import type { AlterPartitionRequest } from '../../wire/messages/index.ts';
import { NO_LEADER, RECOVERING } from '../topics.ts';
import { assigned, Controller } from './controller-fixture.ts';

type Wanted = Partial<AlterPartitionRequest['topics'][number]['partitions'][number]>;

describe('a request that names a leader', () => {
  let controller: Controller;
  const member = (brokerId: number) => ({ brokerId, brokerEpoch: controller.image.brokers.get(brokerId)?.epoch ?? -1 });

  /** Broker 2 names broker 3. */
  function designate(changes: Wanted = {}): number | undefined {
    const { leaderEpoch, partitionEpoch } = controller.partition('orders');
    const isr = { newIsr: [], newIsrWithEpochs: [member(3)], leaderRecoveryState: RECOVERING };
    const partitions = [{ partitionIndex: 0, leaderEpoch, partitionEpoch, ...isr, ...changes }];
    const topics = [{ topicId: controller.image.topics.byName('orders')?.id ?? '', partitions }];
    return controller.request('alterPartition', { ...member(2), topics }).topics[0]?.partitions[0]?.errorCode;
  }

  beforeEach(() => {
    controller = new Controller({}, [1, 2, 3, 4]);
    controller.create({ name: 'orders', assignments: assigned([1, 2, 3]) });
    controller.setIsr('orders', 0, [1]);
    controller.heartbeat(1, 'fence');
  });

  test('elects it in an unclean election', () => {
    expect(designate()).toBe(ErrorCode.NONE);
    expect(controller.partition('orders')).toMatchObject({ leader: 3, isr: [3], leaderRecoveryState: RECOVERING });
  });

  test('does not replace a leader', () => {
    controller.heartbeat(1, 'in');
    expect(designate()).toBe(ErrorCode.INVALID_REQUEST);
    expect(controller.partition('orders').leader).toBe(1);
  });

  test('fails if the election would only remove a former replica from the eligible ones', () => {
    const change = controller.log.findLast((record) => record.type === 'PartitionChangeRecord');
    if (change) controller.replay({ ...change, value: { ...change.value, eligibleLeaderReplicas: [1, 4] } });
    expect(designate({ newIsrWithEpochs: [member(1)] })).toBe(ErrorCode.INELIGIBLE_REPLICA);
    expect(controller.partition('orders').eligibleLeaderReplicas).toEqual([1, 4]);
  });

  test.each<[string, keyof typeof ErrorCode, () => Wanted]>([
    ['the state RECOVERED', 'INVALID_REQUEST', () => ({ leaderRecoveryState: 0 })],
    ['two brokers', 'INVALID_REQUEST', () => ({ newIsrWithEpochs: [member(3), member(2)] })],
    ['an old leader epoch', 'FENCED_LEADER_EPOCH', () => ({ leaderEpoch: 0 })],
    ['an old partition epoch', 'INVALID_UPDATE_VERSION', () => ({ partitionEpoch: 0 })],
    ['a fenced broker', 'INELIGIBLE_REPLICA', () => ({ newIsrWithEpochs: [member(1)] })],
    ['a broker without a replica', 'INELIGIBLE_REPLICA', () => ({ newIsrWithEpochs: [member(4)] })],
    ["another broker's epoch", 'INELIGIBLE_REPLICA', () => ({ newIsrWithEpochs: [{ ...member(2), brokerId: 3 }] })],
  ])('with %s fails with %s', (_, error, changes) => {
    expect(designate(changes())).toBe(ErrorCode[error]);
    expect(controller.partition('orders').leader).toBe(NO_LEADER);
  });
});
