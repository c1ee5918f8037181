import { expect, test } from '@jest/globals';
import { atOnce, ZERO_UUID } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { LeaderFixture } from '../../replication/leader-fixture.ts';
import type { Replicas } from '../../replication/index.ts';
import { errorForAll, NO_ERRORS } from '../../transactions/index.ts';
import { ErrorCode, type Infer, type Input } from '../../wire/index.ts';
import type { TxnOffsetCommitRequest, TxnOffsetCommitResponse } from '../../wire/messages/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import type { TransactionMembership } from '../coordinators/transaction-membership.ts';
import type { RequestContext } from '../route.ts';
import { txnOffsetCommit } from './txn-offset-commit.ts';

const refuse: GroupCoordinator['request'] = (_api, _groupId, _request, _context, precondition) =>
  Promise.resolve(precondition?.() ?? ErrorCode.NONE);

async function errorOfCommit(
  version: number,
  leader: Replicas['leader'],
  check: TransactionMembership['check'],
): Promise<number | undefined> {
  const route = txnOffsetCommit({
    groups: { topic: '__consumer_offsets', partitionOf: () => 0, request: refuse } as unknown as GroupCoordinator,
    replicas: { leader } as unknown as Replicas,
    membership: { isNeeded: () => true, check },
    image: () =>
      ({
        topics: { byName: (name: string) => ({ name, id: ZERO_UUID, partitions: [{}] }) },
      }) as unknown as MetadataImage,
  });
  const partition = { partitionIndex: 0, committedOffset: 5, committedLeaderEpoch: -1, committedMetadata: '' };
  const request = {
    transactionalId: 'app',
    groupId: 'g',
    producerId: 7,
    producerEpoch: 0,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    groupInstanceId: null,
    topics: [{ name: 'orders', topicId: ZERO_UUID, partitions: [partition] }],
  } satisfies Infer<typeof TxnOffsetCommitRequest>;
  const answer = await route.handle(request, { version } as RequestContext, undefined);
  return (answer as Input<typeof TxnOffsetCommitResponse>).topics[0]?.partitions[0]?.errorCode;
}

test.each([
  [1, ErrorCode.COORDINATOR_NOT_AVAILABLE],
  [4, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS],
  [5, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS],
])(
  'v%d returns error %d, after which producers retry, if the transaction coordinator does not answer',
  async (version, expected) => {
    const { leader } = new LeaderFixture();
    const check: TransactionMembership['check'] = (_producer, partitions) =>
      Promise.resolve(errorForAll(partitions, ErrorCode.NETWORK_EXCEPTION));
    expect(await errorOfCommit(version, () => leader, check)).toBe(expected);
  },
);

test.each([
  { after: 'stays', expected: ErrorCode.INVALID_TXN_STATE },
  { after: 'has moved away', expected: ErrorCode.NOT_COORDINATOR },
  { after: 'has moved away and back', expected: ErrorCode.NOT_COORDINATOR },
] as const)(
  'returns error $expected if the verification is lost during the check and the group $after',
  async ({ after, expected }) => {
    const { leader } = new LeaderFixture();
    const later = {
      stays: leader,
      'has moved away': ErrorCode.NOT_LEADER_OR_FOLLOWER,
      'has moved away and back': new LeaderFixture().leader,
    };
    let current: ReturnType<Replicas['leader']> = leader;
    const check: TransactionMembership['check'] = () => {
      // A check for expiry ten minutes after the first drops an unused verification.
      atOnce(leader.log.expiringProducers(0));
      atOnce(leader.log.expiringProducers(600_000));
      current = later[after];
      return Promise.resolve(NO_ERRORS);
    };
    expect(await errorOfCommit(5, () => current, check)).toBe(expected);
  },
);
