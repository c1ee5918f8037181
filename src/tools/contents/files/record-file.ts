import { counted, decodeTextFile, messageOf } from '../../../base/index.ts';
import { compactJson, type Part } from '../../../services/serde/index.ts';
import {
  itemsOfFile,
  jsonIn,
  readJsonRecord,
  Schemas,
  strayFieldsOf,
  type PartSchema,
} from '../../readable-records/index.ts';
import {
  encodeRecords,
  registryOf,
  schemaChoice,
  type RecordFile,
  type RecordSchema,
  type RecordToAppend,
  type RecordToProduce,
  type Target,
} from '../../target/index.ts';
import { readFile } from '../../../services/input/index.ts';
import { isRecordFile } from './contents-input.ts';

/** Converts the records that contents have for a topic to bytes. Rejects with an error that has the place of an invalid one. */
export const recordsOf = (
  target: Target,
  topic: string,
  given: readonly RecordToProduce[] | RecordFile,
  onWarning: (text: string) => void,
): Promise<RecordToAppend[]> =>
  isRecordFile(given) ? readRecordFile(target, topic, given, onWarning) : encodeRecords(target, topic, given);

async function readRecordFile(
  target: Target,
  topic: string,
  { file, schema, keySchema }: RecordFile,
  onWarning: (text: string) => void,
): Promise<RecordToAppend[]> {
  const text = decodeTextFile(readFile(file), file);
  const schemas = new Schemas(
    async () => registryOf(target),
    () => {},
  );
  const partOf = async (given: RecordSchema | undefined, part: Part): Promise<PartSchema> => ({
    encode: given === undefined ? undefined : await schemas.encoder(schemaChoice(given, topic, part)),
    message: undefined,
  });
  const records: RecordToAppend[] = [];
  let line: number | undefined;
  try {
    const parts = { key: await partOf(keySchema, 'key'), value: await partOf(schema, 'value') };
    const valueOf = (bytes: Buffer, kind: string): Buffer =>
      kind === 'malformed'
        ? bytes
        : (parts.value.encode?.(jsonIn(bytes), bytes) ?? (kind === 'json' ? compactJson(bytes) : bytes));
    const items = await itemsOfFile(file, text);
    if (items.length === 0) onWarning(`${file} has no records`);
    const [first, ...others] = items.filter(({ kind }) => kind === 'malformed');
    const more = others.length > 0 ? `, like ${counted(others.length, 'later line')}` : '';
    if (first !== undefined)
      onWarning(`${file}, line ${first.line} is not JSON, and is sent as a value as it is${more}`);
    const stray = items[0] && !/\.txt$/i.test(file) ? strayFieldsOf(items[0].bytes) : [];
    if (stray.length > 0)
      onWarning(
        `each entry of ${file} is sent as one value without a key, because a record has no field ${stray.join(', ')}`,
      );
    for (const { bytes, line: itsLine, kind } of items) {
      line = itsLine;
      const { key, value, headers, partition, timestampMs, isCopy } =
        kind === 'record'
          ? await readJsonRecord(bytes, schemas, parts)
          : { key: null, value: valueOf(bytes, kind), isCopy: false };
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
    throw new Error(`${file}${line === undefined ? '' : `, line ${line}`}: ${messageOf(cause)}`, { cause });
  }
  return records;
}
