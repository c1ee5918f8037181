import { counted, messageOf } from '../../../base/index.ts';
import { compactJson, type Part } from '../../../schemas/serde/index.ts';
import {
  IdCheck,
  itemsOfFile,
  jsonIn,
  readJsonRecord,
  Schemas,
  strayFieldsOf,
  type FileItem,
  type PartSchema,
} from '../../../schemas/readable-records/index.ts';
import type { RecordFile, RecordSchema, RecordToProduce } from '../../../contents-format/index.ts';
import {
  encodeRecords,
  registryOf,
  schemaChoice,
  type RecordToAppend,
  type ClusterAccess,
} from '../../target/index.ts';
import { readFile } from '../../../input/index.ts';
import { isRecordFile } from './contents-input.ts';
import { isFromFile, placeInList } from './record-places.ts';

export interface PlacedRecord extends RecordToAppend {
  /** Its line in a file, or its number in a list. */
  readonly place: number;
}

/** Converts the records that contents have for a topic to bytes, in steps. Throws an error that has the place of an invalid one. */
export async function* recordsInSteps(
  target: ClusterAccess,
  topic: string,
  given: readonly RecordToProduce[] | RecordFile,
  onWarning: (text: string) => void,
): AsyncGenerator<PlacedRecord[]> {
  if (isRecordFile(given)) yield* readRecordFile(target, topic, given, onWarning);
  else {
    const encoded = await encodeRecords(target, topic, given, (place) => placeInList(topic, given, place));
    const ids = idCheckOf(target, topic);
    // The code of a test can send a wrong id on purpose.
    for (const [at, record] of isFromFile(given) ? encoded.entries() : [])
      await ids.check(record)?.catch((cause: unknown) => {
        throw new Error(`${placeInList(topic, given, at + 1)}: ${messageOf(cause)}`, { cause });
      });
    yield encoded.map((record, at) => Object.assign(record, { place: at + 1 }));
  }
}

const idCheckOf = (target: ClusterAccess, topic: string): IdCheck =>
  new IdCheck(
    async () => registryOf(target),
    topic,
    (part) => `${part === 'key' ? 'keySchema' : 'schema'}: true encodes JSON with that subject`,
  );

export async function recordsOf(...args: Parameters<typeof recordsInSteps>): Promise<RecordToAppend[]> {
  const steps: RecordToAppend[][] = [];
  for await (const records of recordsInSteps(...args)) steps.push(records);
  return steps.flat();
}

async function* readRecordFile(
  target: ClusterAccess,
  topic: string,
  { file, schema, keySchema }: RecordFile,
  onWarning: (text: string) => void,
): AsyncGenerator<PlacedRecord[]> {
  const content = readFile(file);
  const schemas = new Schemas(
    async () => registryOf(target),
    () => {},
  );
  const partOf = async (given: RecordSchema | undefined, part: Part): Promise<PartSchema> => {
    const choice = given === undefined ? undefined : schemaChoice(given, topic, part);
    return {
      subject: `${topic}-${part}`,
      encode: choice && (await schemas.encoder(choice)),
      choice,
      message: undefined,
    };
  };
  const ids = idCheckOf(target, topic);
  let line: number | undefined;
  let count = 0;
  let malformed = 0;
  let firstMalformed = 0;
  let stray: string[] = [];
  try {
    const parts = { key: await partOf(keySchema, 'key'), value: await partOf(schema, 'value') };
    const valueOf = ({ bytes, kind, json }: FileItem): Buffer =>
      kind === 'malformed'
        ? bytes
        : (parts.value.encode?.(json ?? jsonIn(bytes), bytes) ?? (kind === 'json' ? compactJson(bytes) : bytes));
    for await (const items of itemsOfFile(file, content)) {
      const records: PlacedRecord[] = [];
      for (const item of items) {
        line = item.line;
        if (count++ === 0 && !/\.txt$/i.test(file)) stray = strayFieldsOf(item.bytes);
        if (item.kind === 'malformed' && malformed++ === 0) firstMalformed = line;
        const { key, value, headers, partition, timestampMs, isCopy } =
          item.kind === 'record'
            ? await readJsonRecord(item.bytes, schemas, parts, item.json)
            : { key: null, value: valueOf(item), isCopy: false };
        const asking = ids.check({ key, value, headers });
        if (asking !== undefined) await asking;
        records.push({
          place: item.line,
          key: key ?? null,
          value,
          headers: headers ?? [],
          // This topic may lack the partitions of a copy, and retention would delete a copy with its old timestamp.
          partition: isCopy ? undefined : partition,
          timestampMs: (isCopy ? undefined : timestampMs) ?? target.clock.now(),
        });
      }
      line = undefined;
      if (records.length > 0) yield records;
    }
  } catch (cause) {
    // Contents have no flag for the encoding.
    const reason = messageOf(cause)
      .replace(', or name the encoding with --encoding', '')
      .replace(/--(key|value)-schema$/, (_, part) => `${part === 'key' ? 'keySchema' : 'schema'}: true`);
    throw new Error(`${file}${line === undefined ? '' : `, line ${line}`}: ${reason}`, { cause });
  }
  if (count === 0) onWarning(`${file} has no records`);
  const more = malformed > 1 ? `, like ${counted(malformed - 1, 'later line')}` : '';
  if (malformed > 0) onWarning(`${file}, line ${firstMalformed} is not JSON, and is sent as a value as it is${more}`);
  if (stray.length > 0)
    onWarning(
      `each entry of ${file} is sent as one value without a key, because a record has no field ${stray.join(', ')}`,
    );
}
