/** Random topics, with kafkajs as the oracle for what a group has not read and for what a plan deletes. `OTTLA_SEED` selects others. */
import { deepEqual, equal, ok } from 'node:assert/strict';
import kafkajs, { type Kafka, type Message } from 'kafkajs';
import {
  allSucceeded,
  commitOffsets,
  deleteRecords,
  offsetsAt,
  Producer,
  readRanges,
  type Client,
} from '../../src/client/index.ts';
import {
  groupLags,
  planConfigChange,
  planEmptying,
  RecordCounter,
  type Change,
  type GroupLag,
} from '../../src/admin/index.ts';
import { fc } from '../support/fast-check.ts';
import { until } from '../support/until.ts';
import { numbers, type Check, type Stage } from './stage.ts';

/** Retention and compaction run all the time. */
export const accountConfig = {
  'log.retention.check.interval.ms': '200',
  'log.initial.task.delay.ms': '0',
  'log.cleaner.backoff.ms': '100',
};

const CASES = Number(process.env['OTTLA_ACCOUNT_SEEDS'] ?? 2);
const PARTITIONS = numbers(3);
const HOUR_MS = 3_600_000;
const END = 'end';

const batch = fc.record({
  partition: fc.nat(PARTITIONS.length - 1),
  keys: fc.array(fc.constantFrom('a', 'b', 'c', 'd'), { minLength: 1, maxLength: 4 }),
});
/** A place between the first and the last offset, in percent. */
const share = fc.nat(100);
const forEachPartition = <T>(value: fc.Arbitrary<T>) => fc.tuple(...PARTITIONS.map(() => value));
const SCENARIO = fc.record({
  /** Each is an hour younger than the one before, and so has its own segment. */
  old: fc.array(batch, { minLength: 4, maxLength: 10 }),
  transactions: fc.array(fc.record({ batch, isAborted: fc.boolean() }), { maxLength: 5 }),
  isCompacted: fc.boolean(),
  deletions: forEachPartition(fc.option(share, { freq: 2 })),
  commits: fc.tuple(share, fc.option(share, { freq: 2 }), fc.option(share, { freq: 2 })),
  cut: share,
});
type Scenario = typeof SCENARIO extends fc.Arbitrary<infer T> ? T : never;

interface Place {
  readonly partition: number;
  readonly offset: number;
  readonly key: string;
}

const latest = <T extends Omit<Place, 'offset'>>(all: readonly T[]): T[] =>
  all.filter(
    (each, at) => !all.slice(at + 1).some(({ partition, key }) => partition === each.partition && key === each.key),
  );

/** One topic of a check. */
class Topic {
  readonly name: string;
  readonly #stage: Stage;
  readonly #kafka: Kafka;
  readonly #producer: kafkajs.Producer;

  constructor(stage: Stage, kafka: Kafka, name: string) {
    this.name = name;
    this.#stage = stage;
    this.#kafka = kafka;
    this.#producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
  }

  async build({ old, transactions, isCompacted, deletions }: Scenario): Promise<void> {
    const { name: topic } = this;
    const configs = { 'segment.ms': '1', 'segment.index.bytes': '1024', 'min.cleanable.dirty.ratio': '0' };
    await this.#stage.createTopic({
      name: topic,
      configs: { ...configs, 'cleanup.policy': isCompacted ? 'compact,delete' : 'delete' },
    });
    await this.#producer.connect();
    const messagesOf = ({ partition, keys }: Scenario['old'][number], timestampMs: number): Message[] =>
      keys.map((key) => ({ partition, key, value: 'value', timestamp: String(timestampMs) }));
    for (const [at, each] of old.entries())
      await this.#producer.send({ topic, messages: messagesOf(each, Date.now() - (old.length - at) * HOUR_MS) });
    const producer = this.#kafka.producer({
      transactionalId: topic,
      createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
    });
    await producer.connect();
    for (const { batch: each, isAborted } of transactions) {
      const transaction = await producer.transaction();
      await transaction.send({ topic, messages: messagesOf(each, Date.now()) });
      await (isAborted ? transaction.abort() : transaction.commit());
    }
    await producer.disconnect();
    await until(async () => (await this.bounds()).every(({ end, stableEnd }) => end === stableEnd));
    await this.append('closing');
    const committed = [...old, ...transactions.filter(({ isAborted }) => !isAborted).map((each) => each.batch)];
    const written = committed.flatMap(({ partition, keys }) => keys.map((key) => ({ partition, key })));
    if (isCompacted) await this.untilItHas(latest(written).length + PARTITIONS.length);
    const partitions = (await this.bounds()).flatMap(({ partition, end }) => {
      const percent = deletions[partition] ?? null;
      return percent === null ? [] : { topic, partition, offset: Math.floor((end * percent) / 100) };
    });
    allSucceeded(await deleteRecords(this.#stage.client, partitions));
  }

  /** Adds a record in a new segment to each partition. */
  async append(key: string): Promise<void> {
    const sinceMs = Date.now();
    await until(() => Date.now() > sinceMs + 2);
    await this.#producer.send({
      topic: this.name,
      messages: PARTITIONS.map((partition) => ({ partition, key, value: key })),
    });
  }

  async bounds(): Promise<{ partition: number; start: number; end: number; stableEnd: number }[]> {
    const { client } = this.#stage;
    const partitions = PARTITIONS.map((partition) => ({ topic: this.name, partition }));
    const starts = await offsetsAt(client, partitions, 'earliest', undefined);
    const ends = await offsetsAt(client, partitions, 'latest', undefined);
    const stableEnds = await offsetsAt(client, partitions, 'latest', 'read_committed');
    return PARTITIONS.map((at) => ({ partition: at, start: starts[at]!, end: ends[at]!, stableEnd: stableEnds[at]! }));
  }

  /** Waits until compaction has left this number of records, including aborted ones. */
  async untilItHas(count: number): Promise<void> {
    await until(async () => {
      const ranges = (await this.bounds()).map(({ partition, start, end }) => ({
        topic: this.name,
        partition,
        offset: start,
        end,
      }));
      let found = 0;
      for await (const records of readRanges(this.#stage.client, ranges)) found += records.length;
      return found === count;
    });
  }

  /** What a stock consumer of the group reads, up to the records with the key `END`. */
  async consume(groupId: string, readUncommitted = false): Promise<Place[]> {
    const consumer = this.#kafka.consumer({ groupId, maxWaitTimeInMs: 50, readUncommitted });
    const read: Place[] = [];
    await consumer.subscribe({ topic: this.name, fromBeginning: true });
    await consumer.run({
      autoCommit: false,
      eachMessage: async ({ partition, message }) =>
        void read.push({ partition, offset: Number(message.offset), key: String(message.key) }),
    });
    await until(() => read.filter(({ key }) => key === END).length === PARTITIONS.length).finally(() =>
      consumer.disconnect(),
    );
    return read;
  }

  async close(): Promise<void> {
    await this.#producer.disconnect();
  }
}

async function checkAccount(client: Client, topic: Topic, { commits }: Scenario): Promise<void> {
  const groups = [`${topic.name}-committed`, `${topic.name}-uncommitted`] as const;
  const offsets = (await topic.bounds()).flatMap(({ partition, end }) => {
    const percent = commits[partition] ?? null;
    return percent === null ? [] : { topic: topic.name, partition, offset: Math.floor((end * percent) / 100) };
  });
  for (const group of groups) allSucceeded(await commitOffsets(client, group, offsets));
  const counter = new RecordCounter(client, { partitions: 10, offsets: 1_000, bytes: Infinity, ms: 60_000 });
  const [{ partitions, total }] = (await groupLags(client, groups, { counter })) as [GroupLag];
  await topic.append(END);
  const [committed, all] = await Promise.all([topic.consume(groups[0]), topic.consume(groups[1], true)]);
  const countIn = (read: readonly Place[], wanted: number): number =>
    read.filter(({ partition, key }) => partition === wanted && key !== END).length;
  deepEqual(
    partitions.map(({ unread }) => unread),
    PARTITIONS.map((at) => ({
      records: countIn(committed, at),
      aborted: countIn(all, at) - countIn(committed, at),
      isExact: true,
    })),
  );
  equal(total.lag, committed.length - PARTITIONS.length);
}

/** Resolves when a whole retention check has run since the call. */
async function untilRetentionHasRun(stage: Stage, name: string): Promise<void> {
  const topic = await stage.createTopic({ name, partitions: 1, configs: { 'retention.ms': '1' } });
  for (const end of [1, 2]) {
    await new Producer(stage.client).send([{ topic, key: null, value: null, timestampMs: 1 }]);
    await until(
      async () => (await offsetsAt(stage.client, [{ topic, partition: 0 }], 'earliest', undefined))[0] === end,
    );
  }
}

const setting = (client: Client, topic: string, name: string, value: string | number): Promise<Change> =>
  planConfigChange(client, { type: 'topic', name: topic, changes: [{ operation: 'set', name, value: String(value) }] });

interface Loss {
  readonly plan: (client: Client, topic: string, scenario: Scenario) => Promise<Change>;
  readonly prepare?: (scenario: Scenario) => Scenario;
  /** False if a segment can have several batches, so that the plan is only an upper limit. */
  readonly isTight?: false;
  readonly compacts?: true;
}

const bySize: Loss['plan'] = (client, topic, { cut }) => setting(client, topic, 'retention.bytes', 4 * cut);
const LOSSES: Readonly<Record<string, Loss>> = {
  'emptying the topic': { plan: (client, topic) => planEmptying(client, { topic }) },
  'a retention of some hours': {
    plan: (client, topic, { old, cut }) =>
      setting(client, topic, 'retention.ms', (Math.floor((old.length * cut) / 100) + 0.5) * HOUR_MS),
    // The cleaner merges segments.
    prepare: (scenario) => ({ ...scenario, isCompacted: false }),
  },
  'a retention that ends before the next check': { plan: (client, topic) => setting(client, topic, 'retention.ms', 1) },
  'a size limit': { plan: bySize, isTight: false },
  'a size limit with one batch in each segment': {
    plan: bySize,
    prepare: (scenario) => ({ ...scenario, transactions: [], isCompacted: false, deletions: [] }),
  },
  compaction: {
    plan: (client, topic) => setting(client, topic, 'cleanup.policy', 'compact'),
    prepare: (scenario) => ({ ...scenario, isCompacted: false }),
    compacts: true,
  },
};

async function checkPlan(stage: Stage, topic: Topic, scenario: Scenario, loss: Loss): Promise<void> {
  const before = await topic.consume(`${topic.name}-all`);
  const { shown, run } = await loss.plan(stage.client, topic.name, scenario);
  const text = shown.effects.join(' ');
  const planned = Number(/deletes? (?:at most )?(\d+) record/.exec(text)?.[1] ?? 0);
  ok(shown.losesRecords || planned === 0, text);
  await run();
  if (loss.compacts) await topic.untilItHas(latest(before).length);
  else await untilRetentionHasRun(stage, `${topic.name}-probe`);
  const bounds = await topic.bounds();
  const kept = loss.compacts
    ? latest(before)
    : before.filter(({ partition, offset }) => offset >= bounds[partition]!.start);
  const gone = before.length - kept.length;
  ok(
    loss.isTight === false && text.includes('at most') ? gone <= planned : gone === planned,
    `${gone} are gone after: ${text}`,
  );
}

export const accountChecks: Check[] = Object.entries(LOSSES).map(([what, loss], index) => [
  `the account is what a stock consumer reads, and the plan what is gone after ${what}`,
  async (stage) => {
    const { brokers } = await stage.client.metadata([]);
    const kafka = new kafkajs.Kafka({
      brokers: brokers.map(({ host, port }) => `${host}:${port}`),
      logLevel: kafkajs.logLevel.NOTHING,
      connectionTimeout: 30_000,
      retry: { initialRetryTime: 20, maxRetryTime: 200, retries: 200 },
    });
    const seed = 100 * (fc.readConfigureGlobal().seed ?? 1) + index;
    for (const [at, sampled] of (await fc.sample(fc.noBias(SCENARIO), { seed, numRuns: CASES })).entries()) {
      const scenario = loss.prepare?.(sampled) ?? sampled;
      const topic = new Topic(stage, kafka, `${stage.name}-${at}`);
      try {
        await topic.build(scenario);
        await checkAccount(stage.client, topic, scenario);
        await checkPlan(stage, topic, scenario, loss);
      } catch (cause) {
        throw new Error(`${String(cause)}\nseed ${seed}, case ${at}: ${JSON.stringify(scenario)}`, { cause });
      } finally {
        await topic.close();
      }
    }
  },
]);
