/**
 * Compares the definitions of all messages with Kafka's. Encodes random values of every message in every version, which Kafka's classes
 * must decode to the same values and encode to the same bytes.
 *
 *   main.ts LIBS [VALUES [SEED]]   folder of Kafka's jars, number of values for each version, and first seed
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { driftOf } from '../../../scripts/message-drift.ts';
import { readDefinitions } from '../../../scripts/message-definitions.ts';
import { leftOut } from '../../../scripts/message-notes.ts';
import { SeededRandom, ZERO_UUID } from '../../../src/base/index.ts';
import { arbitraryMessage, everyMessage, versionsOf } from '../../../src/wire/arbitrary-message-fixture.ts';
import { decodeMessage, encodeMessage, type Input, type Message } from '../../../src/wire/index.ts';
import { apis } from '../../../src/wire/messages/index.ts';
import { planFor } from '../../../src/wire/plan.ts';
import { Tally } from '../../support/tally.ts';
import { difference, toKafkaJson } from './kafka-json.ts';

const [libs, values = '10', seed = '1'] = process.argv.slice(2);
if (libs === undefined) throw new Error('usage: main.ts LIBS [VALUES [SEED]]');
const tally = new Tally('wire');

const definitions = readDefinitions([libs]).filter(({ name }) => !(name in leftOut));
for (const definition of definitions) {
  const message = everyMessage.find(({ name }) => name === definition.name);
  const api = apis.get(definition.apiKey);
  const drift = driftOf(definition, message && { message, ...(api && { api }) });
  const { low, high } = definition.versions;
  if (drift.length === 0) tally.ok(`${definition.name} v${low}-${high} is defined as in Kafka`);
  else tally.fail(`${definition.name} is defined as in Kafka`, drift.join('; '));
}
for (const { name } of everyMessage) {
  if (!definitions.some((definition) => definition.name === name)) tally.fail(name, 'Kafka has no such message');
}

/** An encoded random value, which its seed reproduces. */
interface Sample {
  readonly message: Message;
  readonly version: number;
  readonly seed: number;
  readonly frame: Buffer;
}

const samples: Sample[] = [];
const lines: string[] = [];
for (const message of everyMessage) {
  for (const version of versionsOf(message)) {
    for (let i = 0; i < Number(values); i++) {
      const valueSeed = Number(seed) * 1_000_003 + version * 101 + i;
      const value = arbitraryMessage(message, version, new SeededRandom(valueSeed));
      unsetOwnFields(value);
      const frame = encodeMessage(message, version, value as Input<Message>);
      samples.push({ message, version, seed: valueSeed, frame });
      const json = toKafkaJson(planFor(message, version), value);
      lines.push(`${message.name}\t${version}\t${frame.toString('base64')}\t${json}\n`);
    }
  }
}

const results = verifyWithKafka(lines);
for (const message of everyMessage) {
  let count = 0;
  const failures: string[] = [];
  for (const [i, sample] of samples.entries()) {
    if (sample.message !== message) continue;
    count++;
    const why = differenceToKafka(sample, results[i] ?? 'bad\tno result');
    if (why !== undefined) failures.push(`v${sample.version} seed ${sample.seed}: ${why}`);
  }
  if (failures.length === 0) tally.ok(`${message.name}: Kafka decodes and encodes ${count} values in the same way`);
  else
    tally.fail(
      `${message.name}: Kafka decodes or encodes ${failures.length} of ${count} values differently`,
      failures.slice(0, 3).join('; '),
    );
}
tally.close();

/** Kafka's JSON cannot hold these fields of Ottla. The suite `share` checks that Apache Kafka accepts such tags. */
function unsetOwnFields(value: unknown): void {
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return;
  if ('dataEpoch' in value) value.dataEpoch = -1;
  if ('stateId' in value) value.stateId = 'snapshotEpoch' in value ? 0 : -1;
  if ('strayFolders' in value) value.strayFolders = [];
  if ('firstFetches' in value) Object.assign(value, { firstFetches: [], quietMs: 0 });
  if ('withFirstFetches' in value) value.withFirstFetches = false;
  if ('departures' in value) Object.assign(value, { departures: [], commits: [], activeMs: 0 });
  if ('withDepartures' in value) Object.assign(value, { withDepartures: false, withCommits: false });
  if ('completeSinceEpoch' in value) value.completeSinceEpoch = 0;
  if ('positionsTopicId' in value) Object.assign(value, { positionsTopicId: ZERO_UUID, positions: [] });
  for (const field of Object.values(value)) unsetOwnFields(field);
}

/** Runs Verify.java with these lines, and returns its result for each. */
function verifyWithKafka(lines: readonly string[]): string[] {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-wire-'));
  const input = join(folder, 'samples.tsv');
  const output = join(folder, 'results.tsv');
  try {
    writeFileSync(input, lines.join(''));
    const java = ['-Xmx1g', '-XX:+UseSerialGC', '-cp', join(libs as string, '*')];
    execFileSync('java', [...java, join(import.meta.dirname, 'Verify.java'), input, output], {
      stdio: ['ignore', 'inherit', 'pipe'],
    });
    return readFileSync(output, 'utf8').trimEnd().split('\n');
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function differenceToKafka({ message, version, frame }: Sample, result: string): string | undefined {
  const status = result.slice(0, result.indexOf('\t'));
  const text = result.slice(result.indexOf('\t') + 1);
  if (status !== 'ok') return text;
  const json = JSON.parse(text) as Readonly<Record<string, unknown>>;
  return difference(planFor(message, version), decodeMessage(message, version, frame), json);
}
