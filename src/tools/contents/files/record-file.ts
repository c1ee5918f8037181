import { messageOf } from '../../../base/index.ts';
import { compactJson, isPlainObject, type Part } from '../../../services/serde/index.ts';
import {
  jsonIn,
  JsonSplitter,
  readJsonRecord,
  Schemas,
  type Item,
  type PartSchema,
} from '../../readable-records/index.ts';
import type { RecordToAppend } from '../access/appending.ts';
import type { Target } from '../access/target.ts';
import type { RecordFile, RecordSchema, RecordToProduce } from '../api/index.ts';
import { readText } from '../input/saved-json.ts';
import { encodeRecords } from '../records/producing.ts';
import { schemaChoice } from '../records/record-input.ts';
import { registryOf } from '../access/registry-access.ts';
import { isRecordFile, readFile } from './contents-input.ts';

const RECORD_FIELD = /^(topic|partition|offset|timestamp|headers|(key|value)(Base64|SchemaId)?)$/i;

/** Converts the records that contents have for a topic to bytes. Rejects with an error that has the place of an invalid one. */
export const recordsOf = (
  target: Target,
  topic: string,
  given: readonly RecordToProduce[] | RecordFile,
): Promise<RecordToAppend[]> =>
  isRecordFile(given) ? readRecordFile(target, topic, given) : encodeRecords(target, topic, given);

async function readRecordFile(
  target: Target,
  topic: string,
  { file, schema, keySchema }: RecordFile,
): Promise<RecordToAppend[]> {
  const text = readText(file, readFile(file));
  const schemas = new Schemas(
    async () => registryOf(target),
    () => {},
  );
  const partOf = async (given: RecordSchema | undefined, part: Part): Promise<PartSchema> => ({
    encode: given === undefined ? undefined : await schemas.encoder(schemaChoice(given, topic, part)),
    message: undefined,
  });
  const isJson = /\.json$/i.test(file);
  const splitter = new JsonSplitter();
  const records: RecordToAppend[] = [];
  let line: number | undefined;
  try {
    const parts = { key: await partOf(keySchema, 'key'), value: await partOf(schema, 'value') };
    const valueOf = (bytes: Buffer): Buffer =>
      parts.value.encode?.(jsonIn(bytes), bytes) ?? (isJson ? compactJson(bytes) : bytes);
    const items = isJson ? [...splitter.add(Buffer.from(text)), ...splitter.end()] : linesOf(text);
    const hasRecords = items[0] !== undefined && isRecord(items[0].bytes);
    for (const { bytes, line: itsLine } of items) {
      line = itsLine;
      if (isJson) jsonIn(bytes);
      const { key, value, headers, partition, timestampMs, isCopy } = hasRecords
        ? await readJsonRecord(bytes, schemas, parts)
        : { key: null, value: valueOf(bytes), isCopy: false };
      records.push({
        key: key ?? null,
        value,
        headers: headers ?? [],
        // This topic may lack the partitions of a copy, and retention would delete a copy with its old timestamp.
        partition: isCopy ? undefined : partition,
        timestampMs: (isCopy ? undefined : timestampMs) ?? target.clock.now(),
      });
    }
  } catch (cause) {
    throw new Error(`${file}, line ${line ?? splitter.line}: ${messageOf(cause)}`, { cause });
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
