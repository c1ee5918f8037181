import { partitionsOf, Producer, type ProducerRecord } from '../../../../client/index.ts';
import { recordCheckOf } from '../../../../admin/index.ts';
import {
  chunksOf,
  cleanText,
  expiryCheckOf,
  IdCheck,
  jsonIn,
  JsonSplitter,
  OutdatedBytesError,
  readJsonRecord,
  type Item,
  type JsonRecord,
  type PartSchema,
  type Schemas,
} from '../../../../schemas/readable-records/index.ts';
import {
  bytesOfBase64,
  hasSchemaId,
  schemaHeaderOf,
  withoutOutdatedIds,
  type Part,
} from '../../../../schemas/serde/index.ts';
import type { RecordHeader } from '../../../../wire/records/index.ts';
import type { CheckedImport, NewContent, RecordPlace } from '../../api.ts';
import type { Handlers } from '../call.ts';
import type { Import } from '../inputs.ts';
import { importSteps } from '../import-steps.ts';
import { unprotected } from '../internal-topics.ts';
import { pacing } from '../pacing.ts';
import { checking, failureOf, Refusal } from '../refusal.ts';
import type { Session } from '../session.ts';
import { topicSubject } from './schemas.ts';

const PARTS = ['key', 'value'] as const;

async function bytesOf(content: NewContent, topic: string, part: Part, schemas: Schemas): Promise<Buffer | null> {
  if (content === null) return null;
  if ('text' in content) return Buffer.from(content.text);
  return checking(
    async () => {
      if ('base64' in content) return bytesOfBase64(content.base64.replace(/\s/g, ''));
      const { schema, message } = content;
      const choice = {
        ...(typeof schema === 'number' ? { id: schema } : { subject: schema }),
        usedIn: `${topic}-${part}`,
      };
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
    const topic = await unprotected(client, input.topic);
    const schemas = session.schemas(new Set());
    const headers: RecordHeader[] = [];
    const isEncoded = { key: 'json' in (input.key ?? {}), value: 'json' in (input.value ?? {}) };
    for (const header of withoutOutdatedIds(input.headers, isEncoded))
      headers.push({ key: header.key, value: await bytesOf(header.value, topic, 'value', schemas) });
    const key = await bytesOf(input.key, topic, 'key', schemas);
    const value = await bytesOf(input.value, topic, 'value', schemas);
    const advice = (part: Part): string => `Choose the ${part} format "JSON by a schema" with that subject`;
    const ids = new IdCheck(() => session.registry(), topic, advice);
    await checking(() => ids.check({ key, value, headers }));
    // A producer would create a missing topic.
    await partitionsOf(client, [topic]);
    const send = async (): Promise<string> => {
      const record = { topic, partition: input.partition, key, value, headers };
      const [place] = await new Producer(client).send([record]).catch((error: Error) => {
        if (failureOf(error).kind !== 'gone') throw error;
        throw new Refusal('invalid', `${error.message}. The record may have arrived: look before you send it again`);
      });
      return JSON.stringify(place);
    };
    return JSON.parse(
      await (input.changeId === undefined ? send() : session.plans.once(input.changeId, send)),
    ) as RecordPlace;
  },
};

/** With `follow`, the topic's schema encodes each record that has no schema, or a schema of another registry. With `new`, it encodes all records. */
async function recordReader(
  session: Session,
  topic: string,
  schemas: Schemas,
  options: Import,
): Promise<(item: Item) => Promise<JsonRecord>> {
  const asGiven = (part: Part): PartSchema => ({ subject: `${topic}-${part}`, encode: undefined, message: undefined });
  const given = { key: asGiven('key'), value: asGiven('value') };
  const ofTopic = { ...given };
  const follows = options.schemas === 'follow';
  const encodesAnew = options.encoded === 'new';
  for (const part of follows || encodesAnew ? PARTS : []) {
    const choice = { subject: given[part].subject, usedIn: given[part].subject };
    if ((await topicSubject(session, choice.subject)) !== undefined)
      ofTopic[part] = { ...given[part], choice, encode: await schemas.encoder(choice) };
  }
  return async ({ bytes: line, json }) => {
    try {
      const record = await readJsonRecord(line, schemas, given, json);
      const [key = given.key, value = given.value] = PARTS.map((part) => {
        const bytes = record[part];
        if (bytes === null) return given[part];
        const isEncoded = hasSchemaId(bytes, schemaHeaderOf(record.headers ?? [], part));
        return ((isEncoded ? encodesAnew : follows) ? ofTopic : given)[part];
      });
      if (key === given.key && value === given.value) return record;
      return await readJsonRecord(line, schemas, { key, value }, json);
    } catch (error) {
      if (!(error instanceof OutdatedBytesError)) throw error;
      return readJsonRecord(line, schemas, ofTopic, json);
    }
  };
}

/** Checks a file in the format of `consume --json`, and keeps it for `importStep`. */
export async function importRecords(session: Session, options: Import, file: Buffer): Promise<CheckedImport> {
  const topic = await unprotected(session.actionClient, options.topic);
  const encoding = options.encoding || undefined;
  const keepsPartitions = options.partitions === 'keep';
  const keepsTimes = options.timestamps === 'keep';
  const partitions = (await partitionsOf(session.actionClient, [topic])).length;
  const schemas = session.schemas(new Set());
  const pace = pacing();
  const read = await recordReader(session, topic, schemas, options);
  const advice = (): string => `For "Records with a schema", choose "Encode with the topic's"`;
  const ids = new IdCheck(() => session.registry(), topic, advice);
  const expiry = keepsTimes ? await expiryCheckOf(session.actionClient, topic) : undefined;
  const refusalOf = await recordCheckOf(session.actionClient, topic);
  let line = 0;
  let sharesLines = false as boolean;
  async function* items(): AsyncGenerator<Item> {
    const splitter = new JsonSplitter();
    for await (const chunk of cleanText(chunksOf(file), encoding)) yield* splitter.add(chunk);
    yield* splitter.end();
  }
  async function* records(): AsyncGenerator<ProducerRecord> {
    line = 0;
    for await (const item of items()) {
      sharesLines ||= item.line === line;
      line = item.line;
      const record = await read(item);
      await ids.check(record);
      const partition = keepsPartitions && partitions > 1 ? record.partition : undefined;
      if ((partition ?? 0) >= partitions) throw new Error(`${topic} has no partition ${partition}`);
      const expired = expiry?.(record.timestampMs);
      if (expired !== undefined) throw new Error(`${expired}. Raise the retention, or choose the timestamps "Now"`);
      const ready = { ...record, topic, partition, timestampMs: keepsTimes ? record.timestampMs : undefined };
      const refusal = refusalOf(ready);
      if (refusal !== undefined) throw new Error(refusal);
      yield ready;
      await pace();
    }
  }
  let count = 0;
  await checking(
    async () => {
      const all = records();
      while ((await all.next().catch(withoutFlags)).done !== true) count++;
    },
    () => `Nothing was sent. Line ${Math.max(1, line)}: `,
  );
  if (count === 0) throw new Refusal('invalid', 'the file has no records');
  return {
    count,
    importId: session.imports.keep(
      importSteps(session.actionClient, topic, records(), count, sharesLines ? undefined : () => line),
    ),
  };
}

/** The messages of `ottla produce` end with advice on its flags. */
function withoutFlags(error: Error): never {
  if (!((Error.isError(error) && error.name === 'Error') || error instanceof OutdatedBytesError)) throw error;
  throw new Refusal(
    'invalid',
    error.message
      .replace(/^--(key|value)-schema/, 'the schema of the topic')
      .replace(/(, such as|; to send [^;]*,|, or give) (use )?--[a-z].*$/, ''),
  );
}
