/** A power loss cuts a topic, the committed offsets and the log of the transaction coordinator at different points. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, jest, test } from '@jest/globals';
import { FileError, MemoryFileSystem, readFileIfThere, RecordingLogger, systemClock } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  AddOffsetsToTxn,
  AddPartitionsToTxn,
  EndTxn,
  InitProducerId,
  OffsetFetch,
  Produce,
  TxnOffsetCommit,
} from '../../src/wire/messages/index.ts';
import { batchesOf, buildBatch } from '../../src/wire/records/index.ts';
import { startBrokerIn } from '../kit/broker-in.ts';
import { client, createTopic, fetchFrom, findCoordinator } from '../kit/broker.ts';
import { deleteTopic } from '../kit/requests.ts';
import { until } from '../kit/until.ts';
import { addCommitted, type ReadRecord } from './cluster/client.ts';

jest.setTimeout(120_000);

const CONFIGS = { 'transaction.state.log.num.partitions': '1', 'offsets.topic.num.partitions': '1' };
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

  async write(number: number, timestampMs?: number): Promise<void> {
    const [wire, isV2, own] = [this.#wire, this.#isV2, { transactionalId, ...this.producer }];
    await until(async () => (await wire.request(AddOffsetsToTxn, 3, { ...own, groupId })).errorCode === ErrorCode.NONE);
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
  use: (application: Application, warnings: string[], wire: Wire) => Promise<T>,
  configs: Record<string, string> = {},
): Promise<T> {
  const logger = new RecordingLogger();
  const { broker, port } = await startBrokerIn({ fs, clock: systemClock, logger }, { ...CONFIGS, ...configs });
  try {
    const wire = await client({ port });
    await findCoordinator(wire, 'transaction', transactionalId);
    await findCoordinator(wire, 'group', groupId);
    const warnings = logger.lines.flatMap(({ level, message }) =>
      level === 'warn' && message.includes('transaction') ? message : [],
    );
    return await use(new Application(wire, protocol), warnings, wire);
  } finally {
    await broker.close();
  }
}

/** Ends transactions 1 and 2, and 3 after a restart of the application. Returns the disk before each write, and at the end. */
function history(protocol: number): Promise<MemoryFileSystem[]> {
  const fs = new MemoryFileSystem();
  return withBroker(fs, protocol, async (application, _, wire) => {
    await createTopic(wire, TOPIC, 1, { 'segment.ms': String(Number.MAX_SAFE_INTEGER), 'retention.ms': '-1' });
    const disks: MemoryFileSystem[] = [];
    fs.fault = (operation, path) => void (operation === 'write' && path.endsWith('.log') && disks.push(fs.copy()));
    for (const number of [1, 2, 3]) {
      if (number !== 2) await application.initialize();
      await application.write(number);
      // With v1, only times in milliseconds tell the transactions of an epoch apart.
      await sleep(2);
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
          const isProven = (decided: number) => (protocol === 2 ? states >= decided : states === decided);
          const isLeft = (number: number, decided: number) => batches >= 2 * number - (isProven(decided) ? 1 : 0);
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
        await sleep(2);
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
