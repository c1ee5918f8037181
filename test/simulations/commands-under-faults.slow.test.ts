/**
 * Runs `produce`, `consume` and a copy while an accident happens. The result is exact, or the command says that it is not.
 * OTTLA_COMMANDS_SEEDS=20 tries more moments and sizes.
 */
import { afterEach, describe, expect, test } from '@jest/globals';
import { SeededRandom } from '../../src/base/index.ts';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import { commandsFor, type Commands, type Ran } from '../support/client-command.ts';

const SEEDS = Array.from({ length: Number(process.env['OTTLA_COMMANDS_SEEDS'] ?? 1) }, (_, at) => at + 1);
const TOPIC = {
  name: 'orders',
  partitions: 2,
  config: { 'unclean.leader.election.enable': true, 'remote.storage.enable': true, 'local.retention.ms': 60_000 },
};
/** Each request carries a few records, so that an accident comes in the middle of the work. */
const SMALL = '-X client.id=victim -X batch.size=150 -X buffer.memory=400 -X max.partition.fetch.bytes=1';

let cluster: TestCluster;
let run: Commands['run'];
/** The content of a topic to which all records were sent without an accident. */
let expected: string[];
afterEach(() => cluster.stop());

interface Accident {
  /** Whether records disappear, so that the command cannot succeed. */
  readonly losesRecords: boolean;
  /** Runs before the second half of the records is written. */
  readonly prepare?: () => Promise<unknown>;
  readonly happen: (random: SeededRandom) => unknown;
}

const follower = async () => {
  const leader = await cluster.leader('orders', 0);
  return cluster.brokers.find((each) => each !== leader);
};

const ACCIDENTS: Readonly<Record<string, Accident>> = {
  'throttling and lost responses': {
    losesRecords: false,
    happen: (random) => {
      const victim = { clientId: 'victim', seed: 1 + random.below(1_000) };
      cluster.addFault({ ...victim, close: 'after', probability: 0.3, times: 3 });
      cluster.addFault({ ...victim, api: 'Fetch', answer: {}, throttle: 20, times: 3 });
      cluster.addFault({ ...victim, throttle: 20, probability: 0.3 });
    },
  },
  'slow remote storage': {
    losesRecords: false,
    happen: async () => {
      await cluster.clock.advance('2 min');
      cluster.addFault({ remoteStorage: 'slow', delay: 700, times: 1 });
    },
  },
  'a clean election': { losesRecords: false, happen: async () => (await cluster.leader('orders', 0)).restart() },
  'an unclean election': {
    losesRecords: true,
    prepare: async () => (await follower())?.stop(),
    happen: async () => {
      const outdated = await follower();
      await (await cluster.leader('orders', 0)).kill();
      await outdated?.restart();
      await cluster.leader('orders', 0);
    },
  },
  retention: { losesRecords: true, happen: () => cluster.clock.advance('8 days') },
  'a topic that is created again': {
    losesRecords: true,
    happen: async () => {
      await run('topics delete orders --execute');
      await cluster.createTopics(TOPIC);
    },
  },
};

/** Runs a command. From its n-th request of the API on, it gets retriable errors until the accident is over. */
async function during(
  accident: Accident,
  random: SeededRandom,
  api: string,
  command: () => Promise<Ran>,
): Promise<Ran> {
  let left = 3 + random.below(4);
  let happening: Promise<unknown> | undefined;
  let isOver = false;
  cluster.addFault((request) => {
    if (request.clientId !== 'victim' || request.api !== api || isOver || --left > 0) return undefined;
    happening ??= Promise.resolve(random)
      .then(accident.happen)
      .finally(() => (isOver = true));
    return { error: 'NOT_LEADER_OR_FOLLOWER' };
  });
  const ran = await command();
  expect(happening).toBeDefined();
  await happening;
  cluster.clearFaults();
  return ran;
}

const linesOf = (from: number, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `key-${from + at}:value-${from + at}`);

/** The lines of each partition, in order. */
async function contentOf(topic: string): Promise<string[]> {
  const records = await cluster.records(topic);
  return byPartition(records.map(({ partition, key, value }) => `${partition} ${key}:${value}`));
}

const byPartition = (lines: readonly string[]): string[] =>
  lines.toSorted((one, other) => Number.parseInt(one) - Number.parseInt(other));

/** Writes the first half of the records, and prepares the accident. Resolves to the second half. */
async function begin(accident: Accident, random: SeededRandom): Promise<string> {
  const count = 60 + random.below(20);
  cluster = await startCluster({
    brokers: 2,
    remoteStorage: true,
    config: { 'min.insync.replicas': 1 },
    topics: [TOPIC, { name: 'expected', partitions: 2, config: { 'retention.ms': -1 } }],
  });
  ({ run } = commandsFor(cluster.bootstrapServers));
  await run('produce expected -K :', { input: linesOf(0, 2 * count).join('\n') });
  expected = await contentOf('expected');
  await run('produce orders -K : -X batch.size=150', { input: linesOf(0, count).join('\n') });
  await cluster.waitForReplicas();
  await accident.prepare?.();
  return linesOf(count, count).join('\n');
}

function judge({ code, err }: Ran, { losesRecords }: Accident, result: string[]): void {
  if (losesRecords && code !== 0)
    expect({ code, err }).toEqual({ code: 1, err: expect.stringMatching(/^ottla: .*orders/) });
  else expect({ code, err, result }).toEqual({ code: 0, err: '', result: expected });
}

describe.each(SEEDS)('seed %i', (seed) => {
  const accidents = Object.entries(ACCIDENTS);
  const randomFor = (name: string): SeededRandom => new SeededRandom(1_000 * seed + name.length);

  // Retention and remote storage concern only records that are acknowledged.
  test.each(accidents.filter(([name]) => !/retention|remote/.test(name)))(
    'produce during %s',
    async (name, accident) => {
      const random = randomFor(name);
      const input = await begin(accident, random);
      const ran = await during(accident, random, 'Produce', () => run(`produce orders -K : ${SMALL}`, { input }));
      judge(ran, accident, await contentOf('orders'));
    },
  );

  test.each(accidents)('consume or a copy during %s', async (name, accident) => {
    const random = randomFor(name);
    await consumeDuring(accident, random, (seed + name.length) % 2 === 0);
  });
});

async function consumeDuring(accident: Accident, random: SeededRandom, isCopy: boolean): Promise<void> {
  const input = await begin(accident, random);
  await run('produce orders -K : -X batch.size=150', { input });
  const format = isCopy ? '--json' : '--format %p\\t%k:%v\\n';
  const ran = await during(accident, random, 'Fetch', () => run(`consume orders ${format} ${SMALL}`));
  let result = byPartition(ran.out.trim().replaceAll('\t', ' ').split('\n'));
  if (isCopy && ran.code === 0) {
    await cluster.createTopics({ name: 'copy', partitions: 2 });
    const copying = ACCIDENTS['throttling and lost responses'] as Accident;
    const copied = await during(copying, random, 'Produce', () =>
      run(`produce copy --json ${SMALL}`, { input: ran.out }),
    );
    expect(copied).toMatchObject({ code: 0, err: '' });
    result = await contentOf('copy');
  }
  judge(ran, accident, result);
}
