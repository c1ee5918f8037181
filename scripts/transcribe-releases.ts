/**
 * Adds releases to `src/server/imitation/releases.ts`: the versions of each API in older releases of Apache Kafka.
 *
 *   node scripts/transcribe-releases.ts kafka-clients-4.3.0.jar...
 *
 * The jars are org.apache.kafka:kafka-clients of Maven Central. Each adds or replaces the column of its release; the others stay.
 */
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { table } from '../src/server/imitation/releases.ts';
import { apis } from '../src/wire/messages/index.ts';
import { readDefinitions, type MessageDefinition } from './message-definitions.ts';
import { tidy } from './message-source.ts';

const target = join(import.meta.dirname, '../src/server/imitation/releases.ts');

const ABSENT = '.';

const jars = process.argv.slice(2);
if (jars.length === 0) {
  console.error('usage: transcribe-releases.ts JAR...');
  process.exit(2);
}

/** The range of versions by API key, for each release. */
const columns = presentColumns();
for (const jar of jars) {
  const [, name] = /^kafka-clients-(\d+\.\d+)\.\d+\.jar$/.exec(basename(jar)) ?? [];
  if (name === undefined) throw new Error(`${jar} is not called kafka-clients-VERSION.jar`);
  const requests = readDefinitions([jar]).filter(
    ({ type, listeners }) => type === 'request' && isForClients(listeners),
  );
  columns.set(name, new Map(requests.map((request) => [request.apiKey, rangeOf(request)])));
}
const releases = [...columns.keys()].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));

function presentColumns(): Map<string, ReadonlyMap<number, string>> {
  const [head = [], ...present] = table
    .trim()
    .split('\n')
    .map((line) => line.trim().split(/\s+/));
  const column = (at: number): Map<number, string> =>
    new Map(present.map((row) => [Number(row[0]), row[at] ?? ABSENT]));
  return new Map(head.slice(1).map((name, at) => [name, column(at + 1)]));
}

/** Whether clients can send the request. Older releases ran with ZooKeeper or with KRaft. */
function isForClients(listeners: readonly string[]): boolean {
  return listeners.includes('zkBroker') || listeners.includes('broker');
}

/** The versions without a latest one that requires unstable.api.versions.enable. `ABSENT` if there are none. */
function rangeOf({ versions, latestVersionUnstable }: MessageDefinition): string {
  const highest = latestVersionUnstable ? versions.high - 1 : versions.high;
  return highest < versions.low ? ABSENT : `${versions.low}-${highest}`;
}

// APIs between brokers and controllers are left out, because no client uses them.
const rows = [...apis.values()]
  .filter(({ listeners }) => listeners.includes('broker'))
  .sort((a, b) => a.apiKey - b.apiKey)
  .map(({ apiKey }) => ({ apiKey, ranges: releases.map((name) => columns.get(name)?.get(apiKey) ?? ABSENT) }))
  .filter(({ ranges }) => ranges.some((range) => range !== ABSENT));

const width = 5;
const cells = (texts: readonly string[]): string =>
  texts
    .map((text) => text.padEnd(width))
    .join(' ')
    .trimEnd();
const lines = rows.map(({ apiKey, ranges }) => `${`${apiKey}`.padStart(3)}  ${cells(ranges)}`);
const source = await tidy(`/**
 * The versions of each API in older releases of Apache Kafka, by API key; a dot if the release does not have it. Transcribed from its
 * message definitions by scripts/transcribe-releases.ts.
 */
export const table = \`
API  ${cells(releases)}
${lines.join('\n')}
\`;
`);
writeFileSync(target, source);
