import { expect, test } from '@jest/globals';
import { batchOf } from '../../../test/support/broker.ts';
import { LogLevels, silentLogger } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { LeaderFixture } from '../../replication/leader-fixture.ts';
import type { Replicas } from '../../replication/index.ts';
import { errorForAll } from '../../transactions/index.ts';
import { ErrorCode, type Infer, type Input } from '../../wire/index.ts';
import type { ProduceRequest, ProduceResponse } from '../../wire/messages/index.ts';
import { ConnectionContext } from '../connections/connection-context.ts';
import type { RequestContext } from '../route.ts';
import { produce } from './produce.ts';

const { NOT_ENOUGH_REPLICAS, CONCURRENT_TRANSACTIONS, NOT_COORDINATOR } = ErrorCode;

test.each([
  ['NOT_COORDINATOR', NOT_COORDINATOR, 11, NOT_ENOUGH_REPLICAS],
  ['NOT_COORDINATOR', NOT_COORDINATOR, 12, NOT_ENOUGH_REPLICAS],
  ['CONCURRENT_TRANSACTIONS', CONCURRENT_TRANSACTIONS, 11, NOT_ENOUGH_REPLICAS],
  ['CONCURRENT_TRANSACTIONS', CONCURRENT_TRANSACTIONS, 12, CONCURRENT_TRANSACTIONS],
])('%s of the transaction coordinator (%d) makes Produce v%d return %d', async (_, errorCode, version, expected) => {
  const { leader, clock } = new LeaderFixture();
  const route = produce({
    replicas: { leader: () => leader } as unknown as Replicas,
    membership: {
      isNeeded: () => true,
      check: (_producer, partitions) => Promise.resolve(errorForAll(partitions, errorCode)),
    },
    image: () => ({}) as MetadataImage,
    clock,
    isStrict: false,
    levels: new LogLevels(silentLogger, []),
    checkOf: () => undefined,
  });
  const records = batchOf(['a'], { isTransactional: true, producerId: 7, producerEpoch: 0, baseSequence: 0 });
  const request = {
    transactionalId: 'app',
    acks: -1,
    timeoutMs: 1000,
    topicData: [{ name: 'orders', topicId: '', partitionData: [{ index: 0, records }] }],
  } satisfies Infer<typeof ProduceRequest>;
  const connection = new ConnectionContext({ id: 1, listener: 'PLAINTEXT', clientAddress: '127.0.0.1' });
  const context = { version, clientId: 'app', connection } as RequestContext;
  const prepared = await route.preparation(request, context);
  const { responses } = (await route.handle(request, context, prepared)) as Input<typeof ProduceResponse>;
  expect(responses?.[0]?.partitionResponses?.[0]?.errorCode).toBe(expected);
  expect(leader.log.logEndOffset).toBe(0);
});
