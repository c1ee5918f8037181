/** A power loss cuts a topic, the committed offsets and the log of the transaction coordinator at different points. */
import { describe, expect, jest, test } from '@jest/globals';
import {
  FileError,
  MemoryFileSystem,
  readFileIfThere,
  RecordingLogger,
  SeededRandom,
  systemClock,
  systemRandom,
} from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  AddOffsetsToTxn,
  AddPartitionsToTxn,
  DeleteRecords,
  DescribeTransactions,
  EndTxn,
  InitProducerId,
  OffsetFetch,
  Produce,
  TxnOffsetCommit,
  UpdateFeatures,
} from '../../src/wire/messages/index.ts';
import { batchesOf, buildBatch } from '../../src/wire/records/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { batchOf, client, createTopic, fetchFrom, findCoordinator, produceTo } from '../support/broker.ts';
import { controller, member } from '../support/quorum.ts';
import { deleteTopic } from '../support/requests.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { until } from '../support/until.ts';
import { addCommitted, type ReadRecord } from './cluster/client.ts';

jest.setTimeout(120_000);

const MINUTE_MS = 60_000;
const BOOT_TIME_MS = Date.now() - 10 * MINUTE_MS;
const CONFIGS = { 'transaction.state.log.num.partitions': '1', 'offsets.topic.num.partitions': '1' };
const ONE_SEGMENT = { 'segment.ms': String(Number.MAX_SAFE_INTEGER), 'retention.ms': '-1' };
const [TOPIC, OFFSETS, STATE] = ['orders', '__consumer_offsets', '__transaction_state'];
const [transactionalId, groupId] = ['billing', 'billers'];

const segmentOf = (topic: string): string => `/data/${topic}-0/${'0'.repeat(20)}.log`;

type Wire = Awaited<ReturnType<typeof client>>;

/** Each transaction writes its number as a record, and commits it as an offset. */
class Application {
  readonly #wire: Wire;
  readonly #isV2: boolean;
  producer = { producerId: -1, producerEpoch: -1 };
  #baseSequence = 0;

  constructor(wire: Wire, protocol: number) {
    this.#wire = wire;
    this.#isV2 = protocol === 2;
  }

  async initialize(): Promise<void> {
    await until(async () => {
      const request = { transactionalId, transactionTimeoutMs: 60_000 };
      const { errorCode, producerId, producerEpoch } = await this.#wire.request(InitProducerId, 4, request);
      [this.producer, this.#baseSequence] = [{ producerId, producerEpoch }, 0];
      return errorCode === ErrorCode.NONE;
    });
  }

  async begin(): Promise<void> {
    const request = { transactionalId, ...this.producer, groupId };
    await until(async () => (await this.#wire.request(AddOffsetsToTxn, 3, request)).errorCode === ErrorCode.NONE);
  }

  async write(number: number, timestampMs?: number): Promise<void> {
    const [wire, isV2, own] = [this.#wire, this.#isV2, { transactionalId, ...this.producer }];
    await this.begin();
    if (!isV2)
      await wire.request(AddPartitionsToTxn, 3, {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: own.producerId,
        v3AndBelowProducerEpoch: own.producerEpoch,
        v3AndBelowTopics: [{ name: TOPIC, partitions: [0] }],
      });
    const records = buildBatch({
      baseOffset: 0,
      records: [
        {
          offset: 0,
          timestampMs: timestampMs ?? Date.now(),
          key: null,
          value: Buffer.from(String(number)),
          headers: [],
        },
      ],
      compressionType: 'none',
      ...this.producer,
      baseSequence: this.#baseSequence++,
      isTransactional: true,
    });
    const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
    await wire.request(Produce, isV2 ? 12 : 11, { transactionalId, acks: -1, timeoutMs: 5_000, topicData });
    const topics = [
      { name: TOPIC, partitions: [{ partitionIndex: 0, committedOffset: number, committedMetadata: '' }] },
    ];
    await wire.request(TxnOffsetCommit, isV2 ? 5 : 3, { ...own, groupId, topics });
  }

  async end(committed: boolean): Promise<number> {
    const request = { transactionalId, ...this.producer, committed };
    const { errorCode, producerId, producerEpoch } = await this.#wire.request(EndTxn, this.#isV2 ? 5 : 3, request);
    if (this.#isV2) [this.producer, this.#baseSequence] = [{ producerId, producerEpoch }, 0];
    return errorCode;
  }

  /** What consumers with read_committed get, once no transaction is open. */
  async committed(): Promise<{ records: number[]; offset: number | undefined }> {
    const fetch = () => fetchFrom(this.#wire, TOPIC, 0, { isolationLevel: 1 });
    const request = { groupId, requireStable: true, topics: [{ name: TOPIC, partitionIndexes: [0] }] };
    const offset = async () => (await this.#wire.request(OffsetFetch, 7, request)).topics[0]?.partitions[0];
    await until(async () => {
      const { lastStableOffset, highWatermark } = await fetch();
      return lastStableOffset === highWatermark && (await offset())?.errorCode === ErrorCode.NONE;
    });
    const read: ReadRecord[] = [];
    addCommitted(await fetch(), read);
    return { records: read.map(({ value }) => Number(value)), offset: (await offset())?.committedOffset };
  }
}

async function withBroker<T>(
  fs: MemoryFileSystem,
  protocol: number,
  use: (application: Application, warnings: string[], wire: Wire, port: number) => Promise<T>,
  configs: Record<string, string> = {},
  clock = systemClock,
): Promise<T> {
  const logger = new RecordingLogger();
  // With this, the first producer id is 0.
  const random = { ...systemRandom, below: () => 0 };
  const { broker, port } = await startBrokerIn(
    { fs, clock, random, logger, bootTimeMs: () => BOOT_TIME_MS },
    { ...CONFIGS, ...configs },
  );
  try {
    const wire = await client({ port });
    await findCoordinator(wire, 'transaction', transactionalId);
    await findCoordinator(wire, 'group', groupId);
    await broker.coordinatorsIdle();
    const warnings = logger.lines.flatMap(({ level, message }) =>
      level === 'warn' && message.includes('transaction') ? message : [],
    );
    return await use(new Application(wire, protocol), warnings, wire, port);
  } finally {
    await broker.close();
  }
}

/** Ends transactions 1 and 2, and 3 after a restart of the application. Returns the disk before each write, and at the end. */
function history(protocol: number): Promise<MemoryFileSystem[]> {
  const fs = new MemoryFileSystem();
  return withBroker(fs, protocol, async (application, _, wire) => {
    await createTopic(wire, TOPIC, 1, ONE_SEGMENT);
    const disks: MemoryFileSystem[] = [];
    fs.fault = (operation, path) => void (operation === 'write' && path.endsWith('.log') && disks.push(fs.copy()));
    for (const number of [1, 2, 3]) {
      if (number !== 2) await application.initialize();
      await application.write(number);
      await application.end(number !== 2);
    }
    await application.initialize();
    return [...disks, fs.copy()];
  });
}

const batchSizes = (fs: MemoryFileSystem, topic: string): number[] =>
  Array.from(batchesOf(readFileIfThere(fs, segmentOf(topic))!), ({ sizeInBytes }) => sizeInBytes);

/** A copy with so many batches in the topic, in the coordinator's log, and in the offsets. */
function cut(whole: MemoryFileSystem, batches: number, states: number, offsets = batches): MemoryFileSystem {
  const fs = whole.copy();
  for (const [topic, count] of Object.entries({ [TOPIC]: batches, [OFFSETS]: offsets, [STATE]: states })) {
    const kept = batchSizes(fs, topic).slice(0, count);
    const file = fs.open(segmentOf(topic));
    file.truncate(kept.reduce((sum, size) => sum + size, 0));
    file.close();
  }
  return fs;
}

/** Makes logs durable, as the operating system can at any time. */
function writeBack(fs: MemoryFileSystem, ...topics: string[]): void {
  for (const topic of topics) {
    const file = fs.open(segmentOf(topic));
    file.sync();
    file.close();
    for (const folder of ['/data', `/data/${topic}-0`]) fs.syncDirectory(folder);
  }
}

/** Leaves only the coordinator's last record, as compaction does. */
function compacted(fs: MemoryFileSystem): MemoryFileSystem {
  fs.replaceFile(segmentOf(STATE), fs.readFile(segmentOf(STATE)).subarray(-batchSizes(fs, STATE).at(-1)!));
  return fs;
}

/** The coordinator writes Empty, and for each transaction Ongoing twice, its decision, and its completion. */
const STATES = { initialized: 1, firstDecided: 4, secondDecided: 8, thirdDecided: 13, all: 15 };

describe.each([1, 2])('with transactions v%i', (protocol) => {
  test('every transaction ends, is committed if its marker or a decision proves it, and the application continues', async () => {
    const whole = (await history(protocol)).at(-1)!;
    expect([TOPIC, OFFSETS, STATE].map((topic) => batchSizes(whole, topic).length)).toEqual([6, 6, STATES.all]);
    const wrong: string[] = [];
    for (let batches = 1; batches <= 6; batches++)
      for (let states = STATES.initialized; states <= STATES.all; states++)
        await withBroker(cut(whole, batches, states), protocol, async (application) => {
          await application.initialize();
          const { records, offset } = await application.committed();
          const isLeft = (number: number, decided: number) => batches >= 2 * number - (states >= decided ? 1 : 0);
          const expected = [1, 3].filter((each) =>
            isLeft(each, each === 1 ? STATES.firstDecided : STATES.thirdDecided),
          );
          if (String(records) !== String(expected) || offset !== (records.at(-1) ?? -1))
            wrong.push(`${batches}, ${states}`);
          await application.write(4);
          await application.end(true);
          expect(await application.committed()).toEqual({ records: [...records, 4], offset: 4 });
        });
    expect(wrong).toEqual([]);
  });

  test('an aborted transaction does not get the result of the next one', async () => {
    const fs = new MemoryFileSystem();
    const whole = await withBroker(fs, protocol, async (application, _, wire) => {
      await createTopic(wire, TOPIC, 1);
      await application.initialize();
      for (const number of [1, 2, 3]) {
        await application.write(number);
        await application.end(number !== 2);
      }
      return fs.copy();
    });
    await withBroker(cut(whole, 3, STATES.secondDecided + 4), protocol, async (application) => {
      expect(await application.committed()).toEqual({ records: [1], offset: 1 });
    });
  });

  test('a killed broker does not commit a record that has the timestamp of an earlier transaction', async () => {
    const fs = new MemoryFileSystem();
    const killed = await withBroker(fs, protocol, async (application, _, wire) => {
      await createTopic(wire, TOPIC, 1);
      await application.initialize();
      const timestampMs = Date.now();
      await application.write(1, timestampMs);
      await application.end(true);
      await application.committed();
      await deleteTopic(wire, TOPIC);
      await createTopic(wire, TOPIC, 1);
      await application.write(2, timestampMs);
      return fs.copy();
    });
    await withBroker(killed, protocol, async (application, warnings) => {
      await application.initialize();
      expect({ ...(await application.committed()), warnings }).toMatchObject({ records: [], warnings: [] });
    });
  });

  test('a killed broker changes no transaction', async () => {
    const disks = await history(protocol);
    expect(disks.length).toBeGreaterThan(STATES.all);
    for (const fs of disks) await withBroker(fs, protocol, async (_, warnings) => expect(warnings).toEqual([]));
  });

  test('a producer that has survived cannot commit what the start has aborted', async () => {
    const whole = (await history(protocol)).at(-1)!;
    await withBroker(cut(whole, 1, STATES.initialized + 1), protocol, async (application, warnings) => {
      application.producer = { producerId: 0, producerEpoch: 0 };
      expect(await application.end(true)).toBe(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
      expect(warnings).toContainEqual(expect.stringMatching(/^aborted .* its result is unknown/));
    });
  });
});

test.each([0, STATES.initialized, STATES.firstDecided - 1])(
  'with v2, the marker in another partition proves a commit that the coordinator has lost (state %i)',
  async (states) => {
    const whole = (await history(2)).at(-1)!;
    await withBroker(cut(whole, 1, states, 2), 2, async (application) => {
      expect(await application.committed()).toEqual({ records: [1], offset: 1 });
    });
  },
);

test('with v2, the marker of an abort in another partition proves no commit', async () => {
  const whole = (await history(2)).at(-1)!;
  await withBroker(cut(whole, 3, STATES.initialized, 4), 2, async (application) => {
    expect(await application.committed()).toEqual({ records: [1], offset: 1 });
  });
});

test('with v1, the marker in another partition proves no commit', async () => {
  const whole = (await history(1)).at(-1)!;
  await withBroker(cut(whole, 3, STATES.initialized, 2), 1, async (application) => {
    expect(await application.committed()).toEqual({ records: [1], offset: 1 });
  });
});

describe('a transaction that the start leaves to its coordinator', () => {
  const BEFORE_BOOT = { ...systemClock, now: () => Date.now() - 20 * MINUTE_MS };
  const UNCERTAIN = expect.stringContaining('its result is uncertain');
  const UNVERIFIED = { 'transaction.partition.verification.enable': 'false' };

  /** The disk after an aborted and a committed transaction. */
  function written(protocol: number, clock = BEFORE_BOOT): Promise<MemoryFileSystem> {
    const fs = new MemoryFileSystem();
    const run = async (application: Application, _: string[], wire: Wire) => {
      await createTopic(wire, TOPIC, 1, ONE_SEGMENT);
      await application.initialize();
      for (const number of [1, 2]) {
        await application.write(number);
        await application.end(number === 2);
        await application.committed();
      }
      return fs.copy();
    };
    return withBroker(fs, protocol, run, {}, clock);
  }

  const warningsOf = (fs: MemoryFileSystem, configs = {}): Promise<string[]> =>
    withBroker(fs, 1, (_, warnings) => Promise.resolve(warnings), configs);

  describe.each([1, 2])('with transactions v%i', (protocol) => {
    test('gets a warning after a reboot, because its commit may be lost', async () => {
      const fs = cut(await written(protocol), 3, STATES.secondDecided - 1);
      expect(await warningsOf(fs)).toEqual([UNCERTAIN, UNCERTAIN]);
    });

    test('gets no warning after a kill', async () => {
      expect(await warningsOf(cut(await written(protocol, systemClock), 3, STATES.secondDecided - 1))).toEqual([]);
    });

    test('gets no warning if its decision is stored', async () => {
      expect(await warningsOf(cut(await written(protocol), 3, STATES.secondDecided))).toEqual([]);
    });

    test('gets no warning if each write is synced', async () => {
      const fs = cut(await written(protocol), 3, STATES.secondDecided - 1);
      expect(await warningsOf(fs, { 'log.flush.interval.messages': '1' })).toEqual([]);
    });
  });

  test('gets a warning after a reboot if the stored commit may be that of the next one', async () => {
    const fs = new MemoryFileSystem();
    const run = async (application: Application, _: string[], wire: Wire) => {
      await createTopic(wire, TOPIC, 1, ONE_SEGMENT);
      await application.initialize();
      await application.write(1);
      await application.end(false);
      // Without a batch and without verification, the decision has no position.
      await application.begin();
      await application.end(true);
      await application.committed();
      return fs.copy();
    };
    const whole = await withBroker(fs, 1, run, UNVERIFIED, BEFORE_BOOT);
    const lost = compacted(cut(whole, 2, STATES.secondDecided - 1, 1));
    expect(await warningsOf(lost, UNVERIFIED)).toEqual([UNCERTAIN]);
  });
});

describe('transactions that share an epoch', () => {
  const FIRST_PRODUCER = { producerId: 0, producerEpoch: 0 };
  const NOTHING = { records: [], offset: -1 };

  /** The disk after transactions with these results, and after `then`. */
  function after(
    results: readonly boolean[],
    then?: (application: Application, wire: Wire) => Promise<void>,
    clock = systemClock,
  ): Promise<MemoryFileSystem> {
    const fs = new MemoryFileSystem();
    const run = async (application: Application, _: string[], wire: Wire) => {
      await createTopic(wire, TOPIC, 1);
      await application.initialize();
      for (const [index, isCommit] of results.entries()) {
        await application.write(index + 1);
        await application.end(isCommit);
        await application.committed();
      }
      await then?.(application, wire);
      return fs.copy();
    };
    return withBroker(fs, 1, run, {}, clock);
  }

  /** What is committed after a start, and an attempt of the surviving producer to end its transaction. */
  const outcome = (fs: MemoryFileSystem, isCommit = true) =>
    withBroker(fs, 1, async (application, warnings) => {
      application.producer = FIRST_PRODUCER;
      await application.end(isCommit);
      return { ...(await application.committed()), warnings };
    });

  test('a kill changes no commit after the clock was set back', async () => {
    let backMs = 0;
    const commit = async (application: Application) => {
      backMs = 10_000;
      await application.write(2, Date.now());
      await application.end(true);
    };
    const whole = await after([true], commit, { ...systemClock, now: () => Date.now() - backMs });
    const killed = compacted(cut(whole, 3, STATES.secondDecided));
    expect(await outcome(killed)).toEqual({ records: [1, 2], offset: 2, warnings: [] });
  });

  test.each([true, false])(
    'a kill changes no commit that has overtaken its batch (verified: %s)',
    async (isVerified) => {
      const fs = new MemoryFileSystem();
      let synced = Promise.resolve();
      const open = fs.open.bind(fs);
      fs.open = (path, ...rest) =>
        Object.assign(open(path, ...rest), path === segmentOf(STATE) && { syncLater: () => synced });
      const race = async (application: Application, _: string[], wire: Wire, port: number) => {
        const connect = async () =>
          Object.assign(new TransactionalClient(await client({ port }), transactionalId, 'v1'), FIRST_PRODUCER);
        const [adding, sending, ending] = [await connect(), await connect(), await connect()];
        await createTopic(wire, TOPIC, 1, ONE_SEGMENT);
        await application.initialize();
        let release!: () => void;
        synced = new Promise((resolve) => (release = resolve));
        const reach = (state: string) =>
          until(async () => {
            const { transactionStates } = await wire.request(DescribeTransactions, 0, {
              transactionalIds: [transactionalId],
            });
            return transactionStates[0]?.transactionState === state;
          });
        const responses: Promise<unknown>[] = [adding.add(TOPIC)];
        await reach('Ongoing');
        if (isVerified) responses.push(sending.send(TOPIC, ['1']));
        await produceTo(wire, TOPIC, batchOf(['0']));
        responses.push(ending.end(true));
        await reach('PrepareCommit');
        await produceTo(wire, TOPIC, batchOf(['0']));
        if (!isVerified) await sending.send(TOPIC, ['1']);
        release();
        await Promise.all(responses);
        await application.begin();
        await application.end(true);
        await application.initialize();
        return fs.copy();
      };
      const whole = await withBroker(fs, 1, race, {
        'log.flush.interval.messages': '1',
        'transaction.partition.verification.enable': String(isVerified),
      });
      expect(await outcome(cut(whole, 3, STATES.initialized + 2, 0))).toMatchObject({
        records: [0, 0, 1],
        warnings: [],
      });
    },
  );

  test.each([STATES.secondDecided - 1, STATES.secondDecided])(
    'a lost abort does not become the next commit (state %i)',
    async (states) => {
      const whole = await after([false, true]);
      expect(await outcome(cut(whole, 1, states))).toMatchObject(NOTHING);
      expect(await outcome(compacted(cut(whole, 1, states)))).toMatchObject(NOTHING);
    },
  );

  test('a recovered commit proves nothing about the next transaction', async () => {
    const fs = cut(await after([true, false]), 3, STATES.all, 1);
    const recovered = await withBroker(fs, 1, (application) => application.committed().then(() => fs.copy()));
    expect(await outcome(cut(recovered, 3, STATES.initialized, 2))).toMatchObject({ records: [1], offset: 1 });
  });

  test.each([STATES.firstDecided + 1, STATES.secondDecided - 1])(
    'a kill changes nothing for a record at the offset of a lost one (state %i)',
    async (states) => {
      const fs = cut(await after([true, true]), 0, states);
      const killed = await withBroker(fs, 1, async (application) => {
        application.producer = FIRST_PRODUCER;
        await application.write(2);
        return fs.copy();
      });
      expect(await outcome(killed.copy(), false)).toEqual({ ...NOTHING, warnings: [] });
      expect(await outcome(killed)).toEqual({ records: [2], offset: 2, warnings: [] });
    },
  );

  test('a kill changes nothing for a transaction that begins with a deleted record at the offset of a lost one', async () => {
    const fs = cut(await after([true, true]), 0, STATES.secondDecided - 1);
    const killed = await withBroker(fs, 1, async (application, _, wire) => {
      application.producer = FIRST_PRODUCER;
      for (const number of [2, 3]) await application.write(number);
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 1 }] }];
      await wire.request(DeleteRecords, 2, { topics, timeoutMs: 5_000 });
      return fs.copy();
    });
    await withBroker(killed, 1, async (application, warnings) => {
      application.producer = FIRST_PRODUCER;
      expect([warnings, await application.end(true)]).toEqual([[], ErrorCode.NONE]);
    });
  });

  test('the commit of the next epoch proves nothing in a partition without its records', async () => {
    const whole = await after([false], async (application) => {
      await application.initialize();
      await application.begin();
      await application.end(true);
      await application.initialize();
    });
    expect(await outcome(compacted(cut(whole, 1, STATES.all, 3)))).toMatchObject(NOTHING);
  });

  test('a producer that survives a power loss cannot commit what it has aborted', async () => {
    const fs = new MemoryFileSystem({ simulateCrashes: true });
    const disks = await withBroker(fs, 1, async (application, _, wire) => {
      await createTopic(wire, TOPIC, 1);
      await application.initialize();
      await application.write(1);
      writeBack(fs, TOPIC, STATE);
      await application.end(false);
      return Array.from({ length: 30 }, (_, seed) => fs.afterPowerLoss(new SeededRandom(seed)));
    });
    for (const disk of disks) expect(await outcome(disk)).toMatchObject(NOTHING);
  });

  test('without positions, the next commit after a power loss includes no aborted record or offset', async () => {
    const fs = new MemoryFileSystem({ simulateCrashes: true });
    const disks = await withBroker(fs, 1, async (application, _, wire) => {
      const featureUpdates = [{ feature: 'transaction.version', maxVersionLevel: 0, upgradeType: 2 }];
      expect(await wire.request(UpdateFeatures, 1, { featureUpdates })).toMatchObject({ errorCode: 0 });
      await createTopic(wire, TOPIC, 1);
      await application.initialize();
      await application.write(1);
      writeBack(fs, TOPIC, OFFSETS);
      await application.end(false);
      await application.write(2);
      writeBack(fs, STATE);
      return Array.from({ length: 30 }, (_, seed) => fs.afterPowerLoss(new SeededRandom(seed)));
    });
    for (const disk of disks) {
      const { records, offset } = await outcome(disk);
      expect([...records, offset]).not.toContain(1);
    }
  });
});

/** Returns a function that counts the later syncs of the coordinator's log and of the offsets. */
function countSyncs(...disks: MemoryFileSystem[]): () => number[] {
  const synced: string[] = [];
  for (const fs of disks) fs.fault = (operation, path) => void (operation === 'sync' && synced.push(path));
  return () => [STATE, OFFSETS].map((topic) => synced.filter((path) => path === segmentOf(topic)).length);
}

test.each([
  [1, 'commit', 0],
  [1, 'abort', 1],
  [2, 'abort', 0],
])('with v%i, the number of syncs of each log for one %s is %i', async (protocol, result, expected) => {
  const fs = new MemoryFileSystem();
  await withBroker(fs, protocol, async (application) => {
    await application.initialize();
    await application.begin();
    const syncs = countSyncs(fs);
    await application.end(result === 'commit');
    await application.begin();
    expect(syncs()).toEqual([expected, expected]);
  });
});

test.each([
  { replicas: [1, 1], expected: [1, 1] },
  { replicas: [2, 1], expected: [0, 1] },
  { replicas: [2, 2], expected: [0, 0] },
])(
  'with v1 and $replicas replicas, $expected syncs precede the response to an abort',
  async ({ replicas, expected }) => {
    const quorum = await controller();
    const configs = {
      ...CONFIGS,
      'transaction.state.log.replication.factor': String(replicas[0]),
      'offsets.topic.replication.factor': String(replicas[1]),
    };
    const disks = [new MemoryFileSystem(), new MemoryFileSystem()];
    const members = await Promise.all(disks.map((fs, index) => member(index + 1, quorum, { fs, configs })));
    const wire = await client(members[0]!);
    await findCoordinator(wire, 'group', groupId);
    await findCoordinator(wire, 'transaction', transactionalId);
    const { leader } = members[0]!.broker.image().topics.partition(STATE, 0)!;
    const application = new Application(await client(members[leader - 1]!), 1);
    await application.initialize();
    await application.begin();
    const syncs = countSyncs(...disks);
    expect(await application.end(false)).toBe(ErrorCode.NONE);
    expect(syncs()).toEqual(expected);
    await application.begin();
    expect(syncs()).toEqual(expected);
  },
);

test.each([
  ['until its markers are synced', 100, ErrorCode.NONE],
  ['only briefly for a hanging disk', MINUTE_MS, ErrorCode.CONCURRENT_TRANSACTIONS],
])('with v1, the response to an abort waits %s', async (_, syncMs, nextErrorCode) => {
  const fs = new MemoryFileSystem();
  let release = (): void => {};
  const synced = new Promise<void>((resolve) => (release = resolve));
  const open = fs.open.bind(fs);
  fs.open = (path, ...rest) =>
    Object.assign(open(path, ...rest), path === segmentOf(OFFSETS) && { syncLater: () => synced });
  await withBroker(fs, 1, async (application, _warnings, wire) => {
    await application.initialize();
    await application.begin();
    const timer = systemClock.after(syncMs, release);
    const aborted = await application.end(false);
    const next = await wire.request(AddOffsetsToTxn, 3, { transactionalId, ...application.producer, groupId });
    timer.cancel();
    release();
    expect([aborted, next.errorCode]).toEqual([ErrorCode.NONE, nextErrorCode]);
  });
});

test('with v1, an abort is not acknowledged if its sync fails', async () => {
  const fs = new MemoryFileSystem();
  const abort = async (application: Application) => {
    await application.initialize();
    await application.begin();
    fs.fault = (operation, path) => {
      if (operation === 'sync' && path.includes(STATE)) throw new FileError('EIO', operation, path);
    };
    return application.end(false);
  };
  const disks = { 'log.dirs': '/a,/b', 'metadata.log.dir': '/metadata' };
  expect(await withBroker(fs, 1, abort, disks)).toBe(ErrorCode.NOT_COORDINATOR);
});

test('with v1, no next transaction begins if the sync of an abort marker fails', async () => {
  const fs = new MemoryFileSystem();
  const abort = async (application: Application, _: string[], wire: Wire) => {
    await application.initialize();
    await application.begin();
    fs.fault = (operation, path) => {
      if (operation === 'sync' && path.includes(OFFSETS) && path.endsWith('.log'))
        throw new FileError('EIO', operation, path);
    };
    await application.end(false);
    return wire.request(AddOffsetsToTxn, 3, { transactionalId, ...application.producer, groupId });
  };
  const disks = { 'log.dirs': '/a,/b', 'metadata.log.dir': '/metadata' };
  expect(await withBroker(fs, 1, abort, disks)).toMatchObject({ errorCode: ErrorCode.CONCURRENT_TRANSACTIONS });
});

test('after a crash, the log of transactions is read no more often than that of groups', async () => {
  const fs = (await history(2)).at(-1)!;
  const reads: string[] = [];
  fs.fault = (operation, path) => void (operation === 'read' && reads.push(path));
  await withBroker(fs, 2, (application) => application.committed());
  const readsOf = (topic: string) => reads.filter((path) => path === segmentOf(topic)).length;
  expect(readsOf(STATE)).toBe(readsOf(OFFSETS));
});

test('a transaction that no coordinator knows stays open, with a warning', async () => {
  const whole = (await history(2)).at(-1)!;
  await withBroker(cut(whole, 1, 0), 2, async (_, warnings, wire) => {
    expect(warnings).toContainEqual(expect.stringContaining('no coordinator knows an open transaction'));
    expect(await fetchFrom(wire, TOPIC, 0, { isolationLevel: 1 })).toMatchObject({
      lastStableOffset: 0,
      highWatermark: 1,
    });
  });
});

test('a start without the disk of the coordinator aborts nothing', async () => {
  const disks = { 'log.dirs': '/a,/b,/c', 'metadata.log.dir': '/metadata' };
  const running = new MemoryFileSystem();
  const write = async (application: Application, _: string[], wire: Wire) => {
    await createTopic(wire, TOPIC, 1);
    await application.initialize();
    await application.write(1);
    return { fs: running.copy(), producer: application.producer };
  };
  const { fs, producer } = await withBroker(running, 2, write, disks);
  const mount = disks['log.dirs'].split(',').find((path) => fs.list(path).includes(`${STATE}-0`))!;
  fs.rename(mount, '/unmounted');
  const warnings = await withBroker(fs, 2, (_, logged) => Promise.resolve(logged), disks);
  fs.removeTree(mount);
  fs.rename('/unmounted', mount);
  const commit = async (application: Application) => {
    application.producer = producer;
    await application.end(true);
    return application.committed();
  };
  expect(await withBroker(fs, 2, commit, disks)).toEqual({ records: [1], offset: 1 });
  expect(warnings).toContainEqual(expect.stringContaining('find-hanging'));
});

test('the other coordinators load if the recovery fails because one is offline', async () => {
  const disks = { 'log.dirs': '/a,/b,/c,/d', 'metadata.log.dir': '/metadata' };
  const configs = { ...disks, 'transaction.state.log.num.partitions': '2' };
  const running = new MemoryFileSystem();
  const write = async (application: Application, _: string[], wire: Wire) => {
    await createTopic(wire, TOPIC, 1);
    await application.initialize();
    await application.write(1);
    return running.copy();
  };
  const fs = await withBroker(running, 2, write, configs);
  // The transactional id belongs to partition 1.
  const mount = disks['log.dirs'].split(',').find((path) => fs.list(path).includes(`${STATE}-0`))!;
  fs.fault = (operation, path) => {
    if (path.startsWith(`${mount}/`)) throw new FileError('EIO', operation, path);
  };
  const restart = async (application: Application, warnings: string[]) => {
    await application.initialize();
    return warnings;
  };
  expect(await withBroker(fs, 2, restart, configs)).toEqual([expect.stringContaining('cannot check')]);
});
