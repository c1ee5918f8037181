import { afterEach, describe, expect, test } from '@jest/globals';
import { FileError, MemoryFileSystem, systemClock } from '../../base/index.ts';
import { startBrokerIn, type RunningBroker } from '../../../test/support/broker-in.ts';
import { batchOf, createTopic, fetchFrom, produceTo } from '../../../test/support/requests.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import { ErrorCode } from '../../wire/index.ts';
import { CreateAcls, Fetch } from '../../wire/messages/index.ts';

const opened: (() => void | Promise<void>)[] = [];
afterEach(async () => {
  for (const close of opened.splice(0).reverse()) await close();
});

async function start(fs: MemoryFileSystem, config: Readonly<Record<string, string>> = {}): Promise<RunningBroker> {
  const running = await startBrokerIn({ clock: systemClock, fs }, config);
  opened.push(() => running.broker.close());
  return running;
}

async function connect({ port }: RunningBroker): Promise<WireClient> {
  const wire = await WireClient.connect(port);
  opened.push(() => wire.close());
  return wire;
}

describe('Fetch', () => {
  test.each([
    [5, ErrorCode.NOT_LEADER_OR_FOLLOWER],
    [6, ErrorCode.KAFKA_STORAGE_ERROR],
  ])('v%d: a partition on a failed disk returns %d, after which the client retries', async (version, errorCode) => {
    const fs = new MemoryFileSystem();
    const wire = await connect(await start(fs, { 'log.dirs': '/a,/b' }));
    await createTopic(wire, 'orders', 2);
    fs.fault = (operation, file) => {
      if (file.startsWith('/b/')) throw new FileError('EIO', operation, file);
    };
    const written = await Promise.all(
      [0, 1].map((partition) => produceTo(wire, 'orders', batchOf(['a']), { partition })),
    );
    const partition = written.findIndex((each) => each.errorCode === ErrorCode.KAFKA_STORAGE_ERROR);
    const { responses } = await wire.request(Fetch, version, {
      maxWaitMs: 0,
      minBytes: 1,
      topics: [{ topic: 'orders', partitions: [{ partition, fetchOffset: 0, partitionMaxBytes: 1_000 }] }],
      forgottenTopicsData: [],
    });
    expect(responses).toMatchObject([{ partitions: [{ partitionIndex: partition, errorCode }] }]);
  });

  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }];

  async function startWithRights(): Promise<RunningBroker> {
    return start(new MemoryFileSystem(), {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    });
  }

  async function denyReading(wire: WireClient, topic: string): Promise<void> {
    const denied = { resourceType: 2, resourceName: topic, resourcePatternType: 3, operation: 3, permissionType: 2 };
    const creations = [{ ...denied, principal: 'User:*', host: '*' }];
    expect((await wire.request(CreateAcls, 3, { creations })).results).toMatchObject([{ errorCode: 0 }]);
    expect((await fetchFrom(wire, topic, 0)).errorCode).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  test('a topic that the client may not read comes last, and does not end the wait for others', async () => {
    const running = await startWithRights();
    const [wire, other] = [await connect(running), await connect(running)];
    for (const name of ['secret', 'orders']) await createTopic(wire, name);
    await denyReading(wire, 'secret');
    const waiting = wire.request(Fetch, 12, {
      maxWaitMs: 10_000,
      minBytes: 1,
      topics: ['secret', 'orders'].map((topic) => ({ topic, partitions })),
      forgottenTopicsData: [],
    });
    await produceTo(other, 'orders', batchOf(['a']));
    expect((await waiting).responses).toMatchObject([
      { topic: 'orders', partitions: [{ errorCode: 0, highWatermark: 1 }] },
      { topic: 'secret', partitions: [{ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, abortedTransactions: [] }] },
    ]);
  });

  test('a session returns an error for a topic that the client may no longer read, even without new records', async () => {
    const wire = await connect(await startWithRights());
    for (const name of ['secret', 'orders']) await createTopic(wire, name);
    const fetch = (sessionId: number, sessionEpoch: number, topics: readonly string[]) =>
      wire.request(Fetch, 12, {
        maxWaitMs: 0,
        minBytes: 1,
        sessionId,
        sessionEpoch,
        topics: topics.map((topic) => ({ topic, partitions })),
        forgottenTopicsData: [],
      });
    const { sessionId } = await fetch(0, 0, ['secret', 'orders']);
    expect((await fetch(sessionId, 1, [])).responses).toEqual([]);
    await denyReading(wire, 'secret');
    expect((await fetch(sessionId, 2, [])).responses).toMatchObject([
      { topic: 'secret', partitions: [{ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }] },
    ]);
  });
});
