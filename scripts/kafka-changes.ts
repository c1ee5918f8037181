/**
 * Lists the messages, configs and error codes in which a release of Apache Kafka differs from Ottla.
 *
 *   npm run kafka-changes                     compares with the newest release in Maven's repository
 *   npm run kafka-changes -- --to 4.5.0       with this release
 *   npm run kafka-changes -- --from 4.3.0     starts from this release instead of Ottla
 *
 * Exits with 1 if something differs, or if the release is not the one that Ottla follows. Needs Java 25, Maven and unzip.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { brokerConfigs, clientMetricsConfigs, groupConfigs, topicConfigs } from '../src/config/index.ts';
import { LATEST_RELEASE } from '../src/server/imitation/settings.ts';
import { ErrorCode, isRetriable, type Message } from '../src/wire/index.ts';
import * as schemas from '../src/wire/messages/index.ts';
import { readDefinitions } from './message-definitions.ts';
import { messageChanges, outlineOfDefinition, outlineOfSchema, type Outline } from './message-drift.ts';
import { leftOut } from './message-notes.ts';

interface Release {
  readonly messages: ReadonlyMap<string, Outline>;
  /** The description of each config and error code, as KafkaFacts.java prints it. */
  readonly facts: ReadonlyMap<string, string>;
}

/** Ottla's own configs, and those that Kafka defines outside the table of broker configs. */
const NOT_COMPARED =
  / config (confluent|redpanda|ottla)\.|^broker config ((leader|follower)\.replication\.throttled\.rate|replica\.alter\.log\.dirs\.io\.)/;

const output = (command: string, args: readonly string[], env: NodeJS.ProcessEnv = process.env): string =>
  execFileSync(command, args, { encoding: 'utf8', env, stdio: ['ignore', 'pipe', 'inherit'] }).trim();

function newestVersion(): string {
  const folder = mkdtempSync(join(tmpdir(), 'newest-kafka-'));
  try {
    const artifact = '-Dartifact=org.apache.kafka:kafka-clients:RELEASE';
    output('mvn', ['-q', '-B', '-U', 'dependency:copy', artifact, `-DoutputDirectory=${folder}`]);
    const [, version] = /^kafka-clients-(.+)\.jar$/.exec(readdirSync(folder).join()) ?? [];
    if (version === undefined) throw new Error('Maven has found no release of kafka-clients');
    return version;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function apacheKafka(version: string): Release {
  const reference = join(import.meta.dirname, '../compat-tests/reference/apache-kafka');
  const jars = output(reference, ['libs'], { ...process.env, KAFKA_VERSION: version });
  const definitions = readDefinitions([jars]).filter(({ name }) => !(name in leftOut));
  const lines = output('java', ['-cp', `${jars}/*`, join(import.meta.dirname, 'KafkaFacts.java')]).split('\n');
  return {
    messages: new Map(definitions.map((definition) => [definition.name, outlineOfDefinition(definition)])),
    facts: new Map(lines.map((line) => line.split('\t') as [string, string])),
  };
}

function ottla(): Release {
  const messages = Object.values<object>(schemas).filter((each): each is Message => 'flexibleSince' in each);
  const outline = (message: Message): Outline => {
    const api = schemas.apis.get(message.apiKey);
    return outlineOfSchema({ message, ...(api?.request === message && { api }) });
  };
  const facts = new Map<string, string>();
  const kinds = {
    broker: brokerConfigs,
    topic: topicConfigs,
    group: groupConfigs,
    'client-metrics': clientMetricsConfigs,
  };
  for (const [kind, table] of Object.entries(kinds))
    for (const { name, type, defaultValue } of table.values())
      facts.set(`${kind} config ${name}`, `${type}, default ${defaultValue}`);
  for (const [name, code] of Object.entries(ErrorCode))
    facts.set(`error code ${code}`, isRetriable(code) ? `${name}, retriable` : name);
  return { messages: new Map(messages.map((message) => [message.name, outline(message)])), facts };
}

function factChanges(name: string, before: string | undefined, after: string | undefined): string[] {
  if (before === after || NOT_COMPARED.test(name)) return [];
  if (after === undefined) return [`${name}: removed`];
  return [before === undefined ? `${name}: new, ${after}` : `${name}: was ${before}; is ${after}`];
}

function changes<T>(
  before: ReadonlyMap<string, T>,
  after: ReadonlyMap<string, T>,
  compare: (name: string, before: T | undefined, after: T | undefined) => string[],
): string[] {
  const names = [...new Set([...before.keys(), ...after.keys()])].sort();
  return names.flatMap((name) => compare(name, before.get(name), after.get(name)));
}

const { from, to = newestVersion() } = parseArgs({
  options: { from: { type: 'string' }, to: { type: 'string' } },
}).values;
const before = from === undefined ? ottla() : apacheKafka(from);
const after = apacheKafka(to);
const lines = [
  ...changes(before.messages, after.messages, messageChanges),
  ...changes(before.facts, after.facts, factChanges),
];
if (from === undefined && !to.startsWith(`${LATEST_RELEASE}.`))
  lines.unshift(`Ottla follows Apache Kafka ${LATEST_RELEASE}`);
for (const line of lines) console.log(`- ${line}`);
console.log(
  `\nFrom ${from ?? 'Ottla'} to Apache Kafka ${to}: ${lines.length} differences in ${after.messages.size} messages and ${after.facts.size} configs and error codes`,
);
if (lines.length > 0) process.exitCode = 1;
