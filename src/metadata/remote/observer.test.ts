import { afterEach, describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, RecordingLogger, SeededRandom, SimulatedClock } from '../../base/index.ts';
import { BrokerConfig } from '../../config/index.ts';
import type { Connect } from '../../adapters/network/index.ts';
import {
  decodeMessage,
  encodeResponseFrame,
  ErrorCode,
  Reader,
  readRequestHeader,
  type Input,
  type Message,
} from '../../wire/index.ts';
import { ApiVersions, Fetch, FetchSnapshot, type FetchRequest } from '../../wire/messages/index.ts';
import { buildBatch } from '../../wire/records/index.ts';
import { MetadataStore } from '../metadata-store.ts';
import { encodeRecord, type MetadataRecord } from '../record.ts';
import { encodeSnapshot } from '../snapshot.ts';
import { Observer } from './observer.ts';
import { QuorumLeader } from './quorum-leader.ts';

const CLUSTER = 'EQwzzqGbRfymgv3BSpszpw';
const BOOTSTRAP = [101, 102, 103].map((port) => ({ host: 'c', port }));

type PartitionOfFetch = FetchRequest['topics'][number]['partitions'][number];
type Fetched = Partial<Input<typeof Fetch.response>['responses'][number]['partitions'][number]>;

const topic = (name: string, id: string): MetadataRecord => ({ type: 'TopicRecord', value: { name, topicId: id } });
const ID = { a: 'aaaaaaaaaaaaaaaaaaaaaA', b: 'bbbbbbbbbbbbbbbbbbbbbA', c: 'cccccccccccccccccccccA' };

/** One batch of records of an epoch. */
const batch = (baseOffset: number, partitionLeaderEpoch: number, ...records: MetadataRecord[]): Buffer =>
  buildBatch({
    baseOffset,
    partitionLeaderEpoch,
    records: records.map((record) => ({ timestampMs: 1, key: null, value: encodeRecord(record) })),
  });

const open: { close(): void }[] = [];
afterEach(() => open.splice(0).forEach((each) => each.close()));

/**
 * Controllers at the ports 101 to 103, which respond only when they have new records, and a broker that reads their
 * log.
 */
function quorum() {
  const clock = new SimulatedClock();
  const logger = new RecordingLogger();
  const controllers = {
    epoch: 2,
    leader: 102,
    down: new Set<number>(),
    clusterId: CLUSTER,
    fetches: [] as { port: number; partition: PartitionOfFetch }[],
    /** The response of the leader; undefined sends none. */
    fetched: (_: PartitionOfFetch): Fetched | undefined => undefined,
    snapshot: Buffer.alloc(0) as Buffer,
  };
  const currentLeader = () => ({ leaderId: controllers.leader, leaderEpoch: controllers.epoch });
  const nodeEndpoints = () => [{ nodeId: controllers.leader, host: 'c', port: controllers.leader }];
  const connect: Connect = async ({ port }, events) => {
    if (controllers.down.has(port)) throw new Error('connection refused');
    return {
      close: () => queueMicrotask(() => events.closed()),
      write(bytes) {
        const frame = bytes.subarray(4);
        const header = readRequestHeader(new Reader(frame), (key) => (key === 18 ? 3 : 0));
        const answer = <P extends Message>(response: P, body: Input<P>): void => {
          const chunks = encodeResponseFrame(response, header.apiVersion, header.correlationId, body) as Buffer[];
          queueMicrotask(() => events.data(Buffer.concat(chunks)));
        };
        if (header.apiKey === ApiVersions.request.apiKey) {
          const apiKeys = [Fetch, FetchSnapshot].map(({ request: { apiKey, versions } }) => ({
            apiKey,
            minVersion: versions[0],
            maxVersion: versions[1],
          }));
          return answer(ApiVersions.response, { errorCode: 0, apiKeys });
        }
        if (header.apiKey === FetchSnapshot.request.apiKey) {
          const request = decodeMessage(FetchSnapshot.request, header.apiVersion, frame, header.bodyAt);
          const { snapshotId, position } = request.topics[0]!.partitions[0]!;
          const unalignedRecords = controllers.snapshot.subarray(position, position + 100);
          const size = controllers.snapshot.length;
          const partition = { index: 0, errorCode: 0, snapshotId, size, position, unalignedRecords };
          const topics = [
            { name: '__cluster_metadata', partitions: [{ ...partition, currentLeader: currentLeader() }] },
          ];
          return answer(FetchSnapshot.response, { errorCode: 0, topics });
        }
        const request = decodeMessage(Fetch.request, header.apiVersion, frame, header.bodyAt);
        const partition = request.topics[0]!.partitions[0]!;
        controllers.fetches.push({ port, partition });
        if (request.clusterId !== controllers.clusterId)
          return answer(Fetch.response, { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, responses: [] });
        const isStale = partition.currentLeaderEpoch < controllers.epoch;
        const errorCode = port !== controllers.leader ? 6 : isStale ? ErrorCode.FENCED_LEADER_EPOCH : 0;
        const content = errorCode === 0 ? controllers.fetched(partition) : {};
        if (content === undefined) return;
        const answered = { partitionIndex: 0, errorCode, highWatermark: -1, abortedTransactions: null, records: null };
        const partitions = [{ ...answered, currentLeader: currentLeader(), ...content }];
        answer(Fetch.response, {
          errorCode: 0,
          responses: [{ topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partitions }],
          nodeEndpoints: nodeEndpoints(),
        });
      },
    };
  };
  const { config } = BrokerConfig.from(
    new Map([
      ['node.id', '2'],
      ['log.dirs', '/d'],
      ['process.roles', 'broker'],
    ]),
  );
  const random = new SeededRandom(1);
  const store = new MetadataStore({
    fs: new MemoryFileSystem(),
    clock,
    random,
    logger,
    directory: '/d/__cluster_metadata-0',
    clusterId: CLUSTER,
    config,
    committedBy: 'leader',
    wasStoppedCleanly: false,
    onFailed: () => {},
  });
  const failures: Error[] = [];
  const observer = new Observer({
    nodeId: 2,
    clusterId: CLUSTER,
    directoryId: ID.a,
    store,
    leader: new QuorumLeader(0, new Map()),
    bootstrap: BOOTSTRAP,
    connect,
    clock,
    logger,
    limits: { requestTimeoutMs: 2_000, retryBackoffMs: 20, fetchMaxBytes: 1_000, snapshotMaxBytes: 100 },
    onFailed: (error) => failures.push(error),
  });
  open.push(observer, store);
  observer.start();
  const pass = async (ms: number): Promise<void> => {
    for (let at = 0; at <= ms; at += 10) {
      for (let turn = 0; turn < 60; turn++) await Promise.resolve();
      clock.advance(10);
    }
  };
  const topics = (): string[] => [...store.publisher.image.topics].map(({ name }) => name).sort();
  const problems = (): string[] => logger.lines.filter(({ level }) => level === 'error').map(({ message }) => message);
  return { controllers, observer, store, pass, topics, problems, failures };
}

describe('a broker that reads the metadata log', () => {
  test('finds the leader, and applies only what is committed', async () => {
    const { controllers, pass, topics, failures } = quorum();
    const records = [batch(0, 2, topic('one', ID.a)), batch(1, 2, topic('two', ID.b))];
    controllers.fetched = ({ fetchOffset }) =>
      fetchOffset === 0 ? { records: Buffer.concat(records), highWatermark: 1 } : undefined;
    await pass(100);
    expect(controllers.fetches.map(({ port }) => port)).toEqual([101, 102, 102]);
    expect(controllers.fetches.at(-1)?.partition).toMatchObject({
      fetchOffset: 2,
      lastFetchedEpoch: 2,
      highWatermark: 1,
    });
    expect([topics(), failures]).toEqual([['one'], []]);
  });

  test('removes records that the next leader does not have', async () => {
    const { controllers, store, pass, topics } = quorum();
    controllers.fetched = ({ fetchOffset }) =>
      fetchOffset === 0
        ? {
            records: Buffer.concat([batch(0, 2, topic('one', ID.a)), batch(1, 2, topic('lost', ID.b))]),
            highWatermark: 1,
          }
        : undefined;
    await pass(100);
    controllers.down.add(102);
    controllers.leader = 103;
    controllers.epoch = 3;
    controllers.fetched = ({ fetchOffset, lastFetchedEpoch }) => {
      if (fetchOffset === 2 && lastFetchedEpoch === 2) return { divergingEpoch: { epoch: 2, endOffset: 1 } };
      return fetchOffset === 1 ? { records: batch(1, 3, topic('new', ID.c)), highWatermark: 2 } : undefined;
    };
    // The former leader never responds to the pending fetch.
    await pass(3_000);
    expect([topics(), store.log.endOffset]).toEqual([['new', 'one'], 2]);
  });

  test('continues from a snapshot when the leader has deleted the log before it', async () => {
    const { controllers, store, pass, topics } = quorum();
    const records = [topic('one', ID.a), topic('two', ID.b)];
    controllers.snapshot = encodeSnapshot(records, { epoch: 1, lastTimestampMs: 5, now: 6 });
    controllers.fetched = ({ fetchOffset }) => {
      if (fetchOffset === 0) return { snapshotId: { endOffset: 40, epoch: 1 } };
      return fetchOffset === 40 ? { records: batch(40, 2, topic('three', ID.c)), highWatermark: 41 } : undefined;
    };
    await pass(200);
    expect([topics(), store.log.endOffset]).toEqual([['one', 'three', 'two'], 41]);
  });
});

test('a broker has a problem as soon as a fetch fails, and a lasting one when an election would be over', async () => {
  const { controllers, observer, pass } = quorum();
  controllers.fetched = ({ fetchOffset }) =>
    fetchOffset === 0 ? { records: batch(0, 2, topic('one', ID.a)), highWatermark: 1 } : undefined;
  await pass(100);
  expect(observer.currentProblem).toBeUndefined();
  for (const { port } of BOOTSTRAP) controllers.down.add(port);
  await pass(2_500);
  expect([observer.currentProblem, observer.lastingProblem]).toEqual([expect.any(String), undefined]);
  await pass(3_000);
  expect(observer.lastingProblem).toEqual(expect.any(String));
});

describe('one message names the problem, and the broker keeps trying', () => {
  test('when no controller can be reached', async () => {
    const { controllers, pass, problems, topics } = quorum();
    for (const { port } of BOOTSTRAP) controllers.down.add(port);
    await pass(10_000);
    expect(problems()).toEqual([expect.stringMatching(/no active controller .* at c:101, c:102, c:103/)]);
    controllers.down.clear();
    controllers.fetched = ({ fetchOffset }) =>
      fetchOffset === 0 ? { records: batch(0, 2, topic('one', ID.a)), highWatermark: 1 } : undefined;
    await pass(3_000);
    expect(topics()).toEqual(['one']);
  });

  test.each<[string, number, Fetched]>([
    ['records of its own epoch', 2, { divergingEpoch: { epoch: 2, endOffset: 2 } }],
    ['committed records', 3, { divergingEpoch: { epoch: 2, endOffset: 1 } }],
    ['committed records in its snapshot', 3, { snapshotId: { epoch: 3, endOffset: 1 } }],
  ])('when the leader lacks %s', async (_, epoch, response) => {
    const { controllers, store, pass, problems, failures } = quorum();
    const records = Buffer.concat(Object.entries(ID).map(([name, id], offset) => batch(offset, 2, topic(name, id))));
    controllers.fetched = ({ fetchOffset }) => (fetchOffset === 0 ? { records, highWatermark: 2 } : undefined);
    await pass(100);
    controllers.epoch = epoch;
    let left = 10;
    controllers.fetched = () => (left-- > 0 ? response : undefined);
    await pass(3_000);
    expect(problems()).toEqual([expect.stringContaining('has lost metadata that this broker has and keeps')]);
    expect([store.log.endOffset, failures]).toEqual([3, []]);
  });

  test('when the controllers belong to another cluster', async () => {
    const { controllers, pass, problems } = quorum();
    controllers.clusterId = 'other';
    await pass(5_000);
    expect(problems()).toEqual([expect.stringMatching(/belongs to another cluster.*EQwzzqGbRfymgv3BSpszpw/)]);
    expect(controllers.fetches.length).toBeGreaterThan(5);
  });
});
