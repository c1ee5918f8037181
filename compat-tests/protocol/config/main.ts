import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { format } from 'oxfmt';
import { Broker, repository, type BrokerKind } from '../../support/brokers.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava } from '../../support/toolchain.ts';
import { compareValues } from './values.ts';

/**
 * Sends the requests of scenarios.json to running brokers, and compares their responses with test/support/config-reference-4.4.json:
 *   run                Ottla
 *   run apache ottla   also Apache Kafka, which shows whether the file is right
 *   run --write        writes the responses of Apache Kafka to that file
 * Then compares how Kafka and Ottla parse config values (values.ts).
 */
interface Scenario {
  readonly properties: Readonly<Record<string, string>>;
  readonly steps: readonly Step[];
}
type Entry = readonly [name: string, value: string | null, ...rest: unknown[]];
interface Step {
  readonly entries?: readonly Entry[];
}

const here = join(repository, 'compat-tests/protocol/config');
const scenariosFile = join(here, 'scenarios.json');
const referenceFile = join(repository, 'test/support/config-reference-4.4.json');
const read = (file: string): Record<string, Scenario> =>
  JSON.parse(readFileSync(file, 'utf8')) as Record<string, Scenario>;

async function ask(kind: BrokerKind, name: string, scenario: Scenario, classPath: string): Promise<Step[]> {
  const broker = await Broker.start(kind, scenario.properties);
  try {
    const args = ['-Xmx256m', '-cp', classPath, 'Ask', String(broker.port), scenariosFile, name];
    const { stdout } = await promisify(execFile)('java', args, { maxBuffer: 1 << 26 });
    const answers = stdout.split('\n').filter((line) => line.startsWith('{'));
    return answers.map((line) => normalised(JSON.parse(line) as Step));
  } finally {
    await broker.dispose();
  }
}

/** Replaces the broker's port and folder, which change from run to run. */
function normalised(step: Step): Step {
  const text = JSON.stringify(step).replace(/(127\.0\.0\.1):\d{2,}/g, '$1:0');
  return JSON.parse(text.replace(/"[^"]*\/ottla-compat-[^"]*"/g, '"/data"')) as Step;
}

function compare(tally: Tally, title: string, expected: Step, actual: Step, isReference: boolean): void {
  const { entries: expectedEntries = [], ...expectedRest } = expected;
  const { entries: actualEntries = [], ...actualRest } = actual;
  /** ConfigSource STATIC_BROKER_CONFIG. These values are not compared for Ottla, because it is started with other ones. */
  const staticSource = 4;
  const differing = expectedEntries.filter((entry) => {
    if (!isReference && entry[4] === staticSource) return false;
    return JSON.stringify(actualEntries.find(([name]) => name === entry[0])) !== JSON.stringify(entry);
  });
  const names = new Set(expectedEntries.map(([name]) => name));
  const extra = actualEntries.filter(([name]) => !names.has(name));
  if (JSON.stringify(expectedRest) !== JSON.stringify(actualRest)) tally.fail(title, JSON.stringify(actualRest));
  else if (differing.length > 0) tally.fail(title, `expected ${JSON.stringify(differing.slice(0, 3))}`);
  else if (extra.length > 0) tally.fail(title, `not expected: ${JSON.stringify(extra.slice(0, 3))}`);
  else tally.ok(title);
}

const isWriting = process.argv.includes('--write');
const named = (['apache', 'ottla'] as const).filter((kind) => process.argv.includes(kind));
const kinds: readonly BrokerKind[] = isWriting ? ['apache'] : named.length > 0 ? named : ['ottla'];
const tally = new Tally('config');
const classPath = await compiledJava([join(here, 'Ask.java')]);

async function answersOf(kind: BrokerKind): Promise<Record<string, Scenario>> {
  const answers: Record<string, Scenario> = {};
  for (const [name, scenario] of Object.entries(read(scenariosFile)))
    answers[name] = { properties: scenario.properties, steps: await ask(kind, name, scenario, classPath) };
  return answers;
}

const answersByBroker = await Promise.all(kinds.map(async (kind) => ({ kind, answers: await answersOf(kind) })));
if (isWriting) {
  writeFileSync(
    referenceFile,
    (await format(referenceFile, JSON.stringify(answersByBroker[0]?.answers), { printWidth: 120 })).code,
  );
}
for (const { kind, answers } of answersByBroker) {
  for (const [name, { steps }] of Object.entries(read(referenceFile))) {
    steps.forEach((step, index) => {
      const { entries: _, ...rest } = step;
      const title = `${kind} ${name} ${index + 1}: ${JSON.stringify(rest)}`;
      compare(tally, title, step, answers[name]?.steps[index] ?? {}, kind === 'apache');
    });
  }
}
if (!isWriting) await compareValues(tally);
tally.close();
