/**
 * Runs each application of pairs.ts with kafkajs, librdkafka and Java. All must pass on a calm broker. Under turbulence, each one with
 * a mistake must give a wrong result for one of 20 seeds, and no correct one may fail or get a finding. An error or a timeout of an
 * application with a mistake does not count, because a slow machine can cause it.
 *
 * By default, a mistake is searched only until it is found, and the correct twins get one seed. `--long` adds Java, runs all 20 seeds,
 * and gives the twins 100. `--seeds 5-8` selects the seeds of the twins, and another argument the checks with that text in
 * their name.
 */
import { ok } from 'node:assert';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Slots, systemClock, within } from '../../../src/base/index.ts';
import type * as testing from '../../../src/test-kit/index.ts';
import { javaCommand } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava, confluentPython } from '../../support/toolchain.ts';
import { followManual } from './manual.ts';
import { isComplete, ORDERS, PAIRS, type Pair } from './pairs.ts';
import { Worker } from './worker.ts';

const { startBroker, startCluster } = createRequire(import.meta.url)('ottla/testing') as typeof testing;

const { values: options, positionals } = parseArgs({
  options: { long: { type: 'boolean', default: false }, seeds: { type: 'string' } },
  allowPositionals: true,
});

const range = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, i) => from + i);
const [firstSeed = 1, lastSeed = firstSeed] = (options.seeds ?? (options.long ? '1-100' : '5')).split('-').map(Number);
const SEEDS_OF_TWINS = range(firstSeed, lastSeed);
const SEEDS_OF_MISTAKES = range(1, 20);
/** These find all mistakes, so the default form tries them first. */
const KNOWN_SEEDS = [13, 8, 17];

const hasCluster = (seed: number): boolean => seed % 4 === 0;
/** kafkajs has only the classic protocol. */
const protocolOf = (seed: number): string => (seed % 5 === 0 ? 'consumer' : 'classic');

/** Each has up to 36 applications. */
const BROKERS_AT_ONCE = options.long ? 5 : 2;
/** An application that takes longer makes no progress, ms. */
const LIMIT_MS = 240_000;
/** The time for the last writes and markers of an application that has ended, ms. */
const GRACE_MS = 10_000;
const RECHECK_MS = 1_000;

interface Subject {
  readonly client: string;
  readonly worker: Worker;
  readonly pair: Pair;
  readonly hasMistake: boolean;
  /** By seed, why its test has failed. */
  readonly failures: Map<number, string>;
  seedsRun: number;
}

const versionOf = ({ hasMistake }: Subject): string => (hasMistake ? 'mistake' : 'correct');
const clientIdOf = (subject: Subject, seed: number): string =>
  [subject.client, subject.pair.application, versionOf(subject), seed].join('-');

function printLastRequests(kafka: testing.TestBroker, name: string): void {
  const requests = kafka.requests().filter(({ clientId }) => clientId === name);
  console.log(kafka.explain(name));
  for (const { at, nodeId, api, answer } of requests.slice(-10))
    console.log(name, at, nodeId, api, JSON.stringify(answer));
}

interface Failure {
  readonly text: string;
  readonly isOfResult: boolean;
}

/** Returns why the test fails. */
async function runTest(kafka: testing.TestBroker, subject: Subject, seed: number): Promise<Failure | undefined> {
  const { worker, pair, hasMistake } = subject;
  const name = clientIdOf(subject, seed);
  const running = worker.run(name, [pair.application, versionOf(subject), kafka.bootstrapServers, protocolOf(seed)]);
  const ending = await within(systemClock, LIMIT_MS, running, { failure: 'it does not end' });
  if ('failure' in ending && !hasMistake) printLastRequests(kafka, name);
  if ('failure' in ending) return { text: ending.failure, isOfResult: false };
  const read = async (): Promise<readonly number[]> =>
    !pair.topics.includes('receipts')
      ? ending.database
      : (await kafka.records(`${name}-receipts`)).map(({ value }) => Number(value));
  let output = await read();
  const graceMs = pair.topics.includes('receipts') ? GRACE_MS : 0;
  for (let waitedMs = 0; waitedMs < graceMs && new Set(output).size < ORDERS.length; waitedMs += RECHECK_MS)
    output = await sleep(RECHECK_MS).then(read);
  return isComplete(pair, output) ? undefined : { text: `the orders are ${output.join(' ')}`, isOfResult: true };
}

/** The applications share a broker, because turbulence treats each client id alike. The seed 0 stands for a calm broker. */
async function runSeed(seed: number, subjects: readonly Subject[]): Promise<void> {
  if (subjects.length === 0) return;
  const topics = subjects.flatMap((subject) =>
    subject.pair.topics.map((topic) => `${clientIdOf(subject, seed)}-${topic}`),
  );
  const start = seed > 0 && hasCluster(seed) ? startCluster : startBroker;
  // On a loaded machine, the short session of a test cluster would fence brokers.
  const kafka = await start({
    topics,
    config: { 'broker.session.timeout.ms': 120_000 },
    ...(seed > 0 && { turbulence: { seed } }),
  });
  const inputs = topics.filter((topic) => topic.endsWith('-orders'));
  for (const order of ORDERS) await Promise.all(inputs.map((topic) => kafka.produce(topic, String(order))));
  try {
    const failures = await Promise.all(subjects.map((subject) => runTest(kafka, subject, seed)));
    const findings = await kafka.findings();
    for (const [at, subject] of subjects.entries()) {
      const name = clientIdOf(subject, seed);
      const failure = failures[at];
      const finding = findings.find(({ client }) => (client?.id ?? name) === name);
      if (failure?.isOfResult === false && subject.hasMistake && seed > 0)
        console.log(`${name} is not counted: ${failure.text}`);
      else if (failure !== undefined) subject.failures.set(seed, failure.text);
      else if (finding !== undefined && !subject.hasMistake) {
        subject.failures.set(seed, `${finding.kind}: ${finding.message}`);
        console.log(JSON.stringify(finding));
        printLastRequests(kafka, name);
      }
      if (finding !== undefined && subject.hasMistake) console.log(`${name} has the finding ${finding.kind}`);
      if (seed > 0) subject.seedsRun++;
    }
  } finally {
    await kafka.stop();
  }
}

const turbulentFailures = ({ failures }: Subject): number[] =>
  [...failures.keys()].filter((seed) => seed > 0).sort((one, other) => one - other);

const nameOf = ({ client, pair, hasMistake }: Subject): string =>
  `${client}, ${pair.mistake}, ${hasMistake ? 'mistake' : 'correct twin'}`;

const file = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const workers = {
  kafkajs: new Worker({
    command: process.execPath,
    args: ['--no-warnings', file('applications.ts')],
    env: { KAFKAJS_NO_PARTITIONER_WARNING: '1' },
  }),
  librdkafka: new Worker({ command: (await confluentPython()).python, args: [file('applications.py')] }),
  ...(options.long && {
    Java: new Worker(javaCommand(await compiledJava([file('Applications.java')]), 'Applications', [], 'OFF')),
  }),
};
const subjects = Object.entries(workers)
  .flatMap(([client, worker]) =>
    PAIRS.flatMap((pair) =>
      [true, false].map((hasMistake): Subject => ({
        client,
        worker,
        pair,
        hasMistake,
        failures: new Map(),
        seedsRun: 0,
      })),
    ),
  )
  .filter((subject) => nameOf(subject).includes(positionals[0] ?? ''));
const mistakes = subjects.filter(({ hasMistake }) => hasMistake);
const twins = subjects.filter(({ hasMistake }) => !hasMistake);

async function searchMistakes(): Promise<void> {
  for (const seed of new Set([...KNOWN_SEEDS, ...SEEDS_OF_MISTAKES]))
    await runSeed(
      seed,
      mistakes.filter((subject) => turbulentFailures(subject).length === 0),
    );
}

const tally = new Tally('turbulence');
const slots = new Slots(BROKERS_AT_ONCE);
await Promise.all([
  'the manual'.includes(positionals[0] ?? '') && tally.check('the manual', followManual, 600_000),
  slots.run(() => runSeed(0, subjects)),
  ...(options.long
    ? SEEDS_OF_MISTAKES.map((seed) => slots.run(() => runSeed(seed, mistakes)))
    : [slots.run(searchMistakes)]),
  ...SEEDS_OF_TWINS.map((seed) => slots.run(() => runSeed(seed, twins))),
]);
await Promise.all(Object.values(workers).map((worker) => worker.stop()));

for (const subject of subjects) {
  const { failures, hasMistake, seedsRun } = subject;
  const seeds = turbulentFailures(subject);
  const first = seeds[0] === undefined ? '' : `, first with seed ${seeds[0]}: ${failures.get(seeds[0])}`;
  await tally.check(`${nameOf(subject)}: fails with ${seeds.length} of ${seedsRun} seeds${first}`, () => {
    ok(!failures.has(0), `it fails on a calm broker: ${failures.get(0)}`);
    if (hasMistake) ok(seeds.length > 0, 'no seed finds the mistake');
    else ok(seeds.length === 0, seeds.map((seed) => `seed ${seed}: ${failures.get(seed)}`).join('; '));
  });
}
tally.close();
