import { counted, isError, messageOf } from '../../../../base/index.ts';
import { partitionsOf, Producer, type ProducerRecord } from '../../../../client/index.ts';
import {
  chunksOf,
  cleanText,
  expiryCheckOf,
  IdCheck,
  jsonIn,
  JsonSplitter,
  readJsonRecord,
  type Item,
  type JsonRecord,
  type PartSchema,
  type Schemas,
} from '../../../readable-records/index.ts';
import {
  bytesOfBase64,
  hasSchemaId,
  schemaHeaderOf,
  withoutOutdatedIds,
  type Part,
} from '../../../../services/serde/index.ts';
import type { RecordHeader } from '../../../../wire/records/index.ts';
import type { CheckedImport, ImportStep, NewContent, RecordPlace } from '../../api.ts';
import type { Handlers } from '../call.ts';
import type { Import } from '../inputs.ts';
import { unprotected } from '../internal-topics.ts';
import { pacing } from '../pacing.ts';
import { checking, Refusal } from '../refusal.ts';
import type { Session } from '../session.ts';
import { hasSubject } from './schemas.ts';

/** After this time, a step of an import reports its progress, ms. */
const STEP_MS = 300;
const PARTS = ['key', 'value'] as const;

async function bytesOf(content: NewContent, topic: string, part: Part, schemas: Schemas): Promise<Buffer | null> {
  if (content === null) return null;
  if ('text' in content) return Buffer.from(content.text);
  return checking(
    async () => {
      if ('base64' in content) return bytesOfBase64(content.base64.replace(/\s/g, ''));
      const { schema, message } = content;
      const choice = typeof schema === 'number' ? { id: schema, usedIn: `${topic}-${part}` } : { subject: schema };
      const json = Buffer.from(content.json);
      return (await schemas.encoder({ ...choice, message }))(jsonIn(json), json);
    },
    () => `${part}: `,
  );
}

export const producingCalls: Handlers<'produce' | 'importStep'> = {
  async importStep({ imports }, { importId }) {
    const next = imports.take(importId);
    const step = await next();
    if (!step.isDone) imports.keep(next, importId);
    return step;
  },

  async produce(session, input) {
    const client = session.actionClient;
    const [topic, schemas] = [await unprotected(client, input.topic), session.schemas(new Set())];
    const headers: RecordHeader[] = [];
    const isEncoded = { key: 'json' in (input.key ?? {}), value: 'json' in (input.value ?? {}) };
    for (const header of withoutOutdatedIds(input.headers, isEncoded))
      headers.push({ key: header.key, value: await bytesOf(header.value, topic, 'value', schemas) });
    const [key, value] = [
      await bytesOf(input.key, topic, 'key', schemas),
      await bytesOf(input.value, topic, 'value', schemas),
    ];
    const advice = (part: Part): string => `Choose the ${part} format "JSON by a schema" with that subject`;
    const ids = new IdCheck(() => session.registry(), topic, advice);
    await checking(() => ids.check({ key, value, headers }));
    // A producer would create a missing topic.
    await partitionsOf(client, [topic]);
    const [place] = await new Producer(client).send([{ topic, partition: input.partition, key, value, headers }]);
    return place as RecordPlace;
  },
};

/** @param follows whether a key or value is encoded with the schema of the topic if it has none, or one of another registry */
async function recordReader(
  session: Session,
  topic: string,
  schemas: Schemas,
  follows: boolean,
): Promise<(item: Item) => Promise<JsonRecord>> {
  const asGiven = (part: Part): PartSchema => ({ subject: `${topic}-${part}`, encode: undefined, message: undefined });
  const given = { key: asGiven('key'), value: asGiven('value') };
  const ofTopic = { ...given };
  for (const part of follows ? PARTS : []) {
    const choice = { subject: given[part].subject };
    if (await hasSubject(session, choice.subject))
      ofTopic[part] = { ...given[part], choice, encode: await schemas.encoder(choice) };
  }
  return async ({ bytes: line, json }) => {
    try {
      const record = await readJsonRecord(line, schemas, given, json);
      const [key = given.key, value = given.value] = PARTS.map((part) => {
        const bytes = record[part];
        return (bytes === null || hasSchemaId(bytes, schemaHeaderOf(record.headers ?? [], part)) ? given : ofTopic)[
          part
        ];
      });
      if (key === given.key && value === given.value) return record;
      return await readJsonRecord(line, schemas, { key, value }, json);
    } catch (error) {
      if (!isError(error, 'OutdatedBytesError')) throw error;
      return readJsonRecord(line, schemas, ofTopic, json);
    }
  };
}

/** Checks a file in the format of `consume --json`, and keeps it for `importStep`. */
export async function importRecords(session: Session, options: Import, file: Buffer): Promise<CheckedImport> {
  const topic = await unprotected(session.actionClient, options.topic);
  const encoding = options.encoding || undefined;
  const [keepsPartitions, keepsTimes] = [options.partitions === 'keep', options.timestamps === 'keep'];
  const partitions = (await partitionsOf(session.actionClient, [topic])).length;
  const [schemas, pace] = [session.schemas(new Set()), pacing()];
  const read = await recordReader(session, topic, schemas, options.schemas === 'follow');
  const advice = (part: Part): string => `Remove "${part}SchemaId" and "${part}Base64" to encode it with that subject`;
  const ids = new IdCheck(() => session.registry(), topic, advice);
  const expiry = keepsTimes ? await expiryCheckOf(session.actionClient, topic) : undefined;
  let line = 1;
  async function* items(): AsyncGenerator<Item> {
    const splitter = new JsonSplitter();
    for await (const chunk of cleanText(chunksOf(file), encoding)) yield* splitter.add(chunk);
    yield* splitter.end();
  }
  async function* records(): AsyncGenerator<ProducerRecord> {
    for await (const item of items()) {
      line = item.line;
      const record = await read(item);
      await ids.check(record);
      const partition = keepsPartitions && partitions > 1 ? record.partition : undefined;
      if ((partition ?? 0) >= partitions) throw new Error(`${topic} has no partition ${partition}`);
      const expired = expiry?.(record.timestampMs);
      if (expired !== undefined) throw new Error(`${expired}. Raise the retention, or choose the timestamps "Now"`);
      yield { ...record, topic, partition, timestampMs: keepsTimes ? record.timestampMs : undefined };
      await pace();
    }
  }
  let count = 0;
  await checking(
    async () => {
      const all = records();
      while ((await all.next().catch(withoutFlags)).done !== true) count++;
    },
    () => `Nothing was sent. Line ${line}: `,
  );
  if (count === 0) throw new Refusal('invalid', 'the file has no records');
  return { count, importId: session.imports.keep(sending(session, topic, records(), () => line)) };
}

/** Returns a function that sends the next records, and waits for their acknowledgements. */
function sending(
  { actionClient: client }: Session,
  topic: string,
  records: AsyncGenerator<ProducerRecord>,
  lineOfLast: () => number,
): () => Promise<ImportStep> {
  const incidents: string[] = [];
  const producer = new Producer(client, { onIncident: ({ message }) => incidents.push(message) });
  let written = 0;
  return async () => {
    let isDone = false;
    try {
      await producer.open(topic);
      for (const deadline = client.deadline(STEP_MS); !isDone && deadline.leftMs > 0;) {
        const next = await records.next();
        isDone = next.done === true;
        if (next.done === true) continue;
        written++;
        if (!producer.write(next.value, lineOfLast())) await producer.drained();
      }
      await producer.flush();
      await producer.confirm();
      if (incidents[0] !== undefined) throw new Error(incidents[0]);
      return { sent: producer.delivered, isDone };
    } catch (error) {
      await producer.flush().catch(() => undefined);
      const place = producer.failure === undefined ? '' : `Line ${producer.failure.tag}: `;
      const unconfirmed = written - producer.delivered;
      const rest = unconfirmed > 0 ? `${counted(unconfirmed, 'more record')} got no confirmation. ` : '';
      return { sent: producer.delivered, isDone: true, failure: rest + place + messageOf(error) };
    }
  };
}

/** The messages of `ottla produce` end with advice on its flags. */
function withoutFlags(error: Error): never {
  if (!isError(error, 'Error', 'OutdatedBytesError')) throw error;
  throw new Refusal(
    'invalid',
    error.message
      .replace(/^--(key|value)-schema/, 'the schema of the topic')
      .replace(/(, such as|; to send [^;]*,|, or give) (use )?--[a-z].*$/, ''),
  );
}
