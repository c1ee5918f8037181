import { expect, test } from '@jest/globals';
import { ZERO_UUID } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { LeaderFixture } from '../../replication/leader-fixture.ts';
import type { Replicas } from '../../replication/index.ts';
import { errorForAll } from '../../transactions/index.ts';
import { ErrorCode, type Infer, type Input } from '../../wire/index.ts';
import type { TxnOffsetCommitRequest, TxnOffsetCommitResponse } from '../../wire/messages/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import type { RequestContext } from '../route.ts';
import { txnOffsetCommit } from './txn-offset-commit.ts';

test.each([
  [1, ErrorCode.COORDINATOR_NOT_AVAILABLE],
  [4, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS],
  [5, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS],
])(
  'v%d returns error %d, after which producers retry, if the transaction coordinator does not answer',
  async (version, expected) => {
    const { leader } = new LeaderFixture();
    const route = txnOffsetCommit({
      groups: { topic: '__consumer_offsets', partitionOf: () => 0 } as unknown as GroupCoordinator,
      replicas: { leader: () => leader } as unknown as Replicas,
      membership: {
        isNeeded: () => true,
        check: (_producer, partitions) => Promise.resolve(errorForAll(partitions, ErrorCode.NETWORK_EXCEPTION)),
      },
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
    const { topics } = answer as Input<typeof TxnOffsetCommitResponse>;
    expect(topics[0]?.partitions[0]?.errorCode).toBe(expected);
  },
);
