/** `--input`: the records that the hunt sends itself. */
import { basename } from 'node:path';
import { messageOf, sleep, systemClock } from '../../base/index.ts';
import { compactJson, isPlainObject } from '../../services/serde/index.ts';
import { jsonIn, JsonSplitter, readJsonRecord, Schemas, type Item } from '../../tools/readable-records/index.ts';
import { appendRecords, type RecordToAppend } from '../access/appending.ts';
import type { TestTarget } from '../access/target.ts';
import { ensureTopic } from '../access/topics.ts';
import { readContents, readFile } from '../contents/contents-input.ts';
import { fill } from '../contents/fill.ts';
import { readText } from '../input/saved-json.ts';
import { encodeRecords } from '../records/producing.ts';
import { registryOf } from '../records/registry-access.ts';

/** Longer than the 5 s after which most clients commit, so that work remains after the first commit. */
const SPAN_MS = 6_000;
const MAX_STEPS = 30;
const MAX_PAUSE_MS = 750;
/** Some mistakes need a second record in the same fetch. */
const RECORDS_PER_STEP = 2;

const RECORD_FIELD = /^(topic|partition|offset|timestamp|headers|(key|value)(Base64|SchemaId)?)$/i;

/** The records of each topic. */
export type Input = readonly (readonly [topic: string, records: readonly RecordToAppend[]])[];

/**
 * Creates the topics and schemas of the files, and returns their records.
 * @param files `topic=path`, or the path of a contents file
 */
export async function prepareInput(target: TestTarget, files: readonly string[]): Promise<Input> {
  const all: Input[number][] = [];
  for (const file of files) {
    const [, topic, path] = /^([\w.-]+)=(.+)$/s.exec(file) ?? [];
    const input: Input =
      topic === undefined || path === undefined
        ? await fromContents(target, file)
        : [[topic, await fromRecords(target, topic, path)]];
    if (input.every(([, records]) => records.length === 0)) throw new Error(`${path ?? file} has no records`);
    all.push(...input);
  }
  return all;
}

async function fromContents(target: TestTarget, path: string): Promise<Input> {
  let contents;
  try {
    contents = readContents(path);
  } catch (cause) {
    const advice = `For a file with one record in each line, name the topic: --input TOPIC=${basename(path)}`;
    throw new Error(`${messageOf(cause)}. ${advice}`, { cause });
  }
  const { records = {}, groups = {}, ...rest } = contents;
  await fill(target, [rest]);
  const input: Input[number][] = [];
  for (const [topic, list] of Object.entries(records)) {
    await ensureTopic(target, topic);
    input.push([topic, await encodeRecords(target, topic, list)]);
  }
  await fill(target, [{ groups }]);
  return input;
}

async function fromRecords(target: TestTarget, topic: string, path: string): Promise<RecordToAppend[]> {
  const text = readText(path, readFile(path));
  await ensureTopic(target, topic);
  const partitions = target.image().topics.byName(topic)?.partitions.length ?? 1;
  const schemas = new Schemas(
    async () => registryOf(target),
    () => {},
  );
  const part = { encode: undefined, message: undefined };
  const isJson = /\.json$/i.test(path);
  const splitter = new JsonSplitter();
  const records: RecordToAppend[] = [];
  let line: number | undefined;
  try {
    const items = isJson ? [...splitter.add(Buffer.from(text)), ...splitter.end()] : linesOf(text);
    const hasRecords = items[0] !== undefined && isRecord(items[0].bytes);
    for (const item of items) {
      line = item.line;
      if (isJson) jsonIn(item.bytes);
      const { key, value, headers, partition, timestampMs } = hasRecords
        ? await readJsonRecord(item.bytes, schemas, { key: part, value: part })
        : { key: null, value: isJson ? compactJson(item.bytes) : item.bytes };
      records.push({
        key: key ?? null,
        value,
        headers: headers ?? [],
        timestampMs: timestampMs ?? target.clock.now(),
        // A copy from a real cluster names partitions that this topic may not have.
        partition: partition !== undefined && partition < partitions ? partition : undefined,
      });
    }
  } catch (cause) {
    throw new Error(`${path}, line ${line ?? splitter.line}: ${messageOf(cause)}`, { cause });
  }
  return records;
}

const linesOf = (text: string): Item[] =>
  text.split(/\r\n?|\n/).flatMap((each, at) => (each.trim() === '' ? [] : { bytes: Buffer.from(each), line: at + 1 }));

/** The form of `ottla produce --json`. `{"timestamp": 1, "value": 7}` is more likely a value. */
function isRecord(bytes: Buffer): boolean {
  try {
    const json = jsonIn(bytes);
    const names = isPlainObject(json) ? Object.keys(json) : [];
    const has = (pattern: RegExp): boolean => names.some((name) => pattern.test(name));
    return names.every((name) => RECORD_FIELD.test(name)) && has(/^value/i) && has(/^(key|headers|offset)/i);
  } catch {
    return false;
  }
}

/**
 * Sends the records in steps, so that faults fall between them. No fault affects these requests.
 * @param pace is asked before each step
 */
export async function sendInput(target: TestTarget, input: Input, pace: () => 'send' | 'wait' | 'end'): Promise<void> {
  const most = Math.max(...input.map(([, records]) => records.length));
  const steps = Math.min(Math.ceil(most / RECORDS_PER_STEP), MAX_STEPS);
  for (let step = 0; step < steps; step++) {
    if (step > 0)
      do await sleep(systemClock, Math.min(SPAN_MS / steps, MAX_PAUSE_MS));
      while (pace() === 'wait');
    if (pace() === 'end') return;
    for (const [topic, records] of input) {
      const endOf = (count: number): number => Math.ceil((records.length * count) / steps);
      await appendRecords(target, topic, records.slice(endOf(step), endOf(step + 1)));
    }
  }
}
