/** Finds and registers the schemas that requests name, with the rights of one caller. */
import { messageOf, systemClock } from '../../../base/index.ts';
import {
  decodedJson,
  DecodeError,
  idPath,
  parseExactJson,
  RegistryRequestError,
  Serde,
  subjectPath,
  type RegistryClient,
  type SchemaType,
} from '../../../schemas/serde/index.ts';
import { CODE, ProxyError } from './errors.ts';
import { Refusal } from '../../caller/index.ts';

/** A schema that has been found is used for this time without a further request, ms. */
const KEEP_MS = 60_000;
const MAX_KEPT = 100;

/** Without `text`, `id` and `version`, it means the latest version. */
export interface SchemaQuery {
  readonly subject: string;
  readonly type?: SchemaType | undefined;
  readonly text?: string | undefined;
  readonly id?: number | undefined;
  readonly version?: number | undefined;
}

export interface Schema {
  readonly subject: string;
  readonly id: number;
  readonly version: number;
  readonly type: SchemaType;
  /** Throws if the JSON does not fit. With a JSON Schema, it needs the time limit of `encodeAll`. */
  readonly encode: (json: Buffer) => Buffer;
}

interface Version {
  /** With its context. */
  readonly subject: string;
  readonly id: number;
  readonly version: number;
  readonly schemaType?: SchemaType;
}

interface Session {
  readonly registry: RegistryClient;
  readonly serde: Serde;
  readonly found: Map<string, Schema>;
}

export class Schemas {
  readonly #open: () => Promise<RegistryClient>;
  #session: Promise<Session> | undefined;
  #openedMs = 0;

  constructor(open: () => Promise<RegistryClient>) {
    this.#open = open;
  }

  /** @param latest keeps the latest versions, which are valid only for the records that arrive together */
  async find(query: SchemaQuery, latest = new Map<string, Schema>()): Promise<Schema> {
    const session = await this.#current();
    const kept = (query.text ?? query.id ?? query.version) === undefined ? latest : session.found;
    const key = JSON.stringify(query);
    const schema = kept.get(key) ?? (await load(session, query));
    if (kept.size >= MAX_KEPT) kept.clear();
    kept.set(key, schema);
    return schema;
  }

  /** The name by which RecordNameStrategy calls the subject of a schema. */
  async recordName(
    { text, type = 'AVRO', id }: Omit<SchemaQuery, 'subject'>,
    value: unknown,
  ): Promise<string | undefined> {
    const { serde } = await this.#current();
    return serde.recordName(text === undefined ? { id: id ?? 0 } : { type, text }, value).catch(asBadSchema);
  }

  /** Resolves to the JSON of a key or value, or to the reason why it has none. Rejects if the registry fails. */
  async decode(bytes: Buffer, header: Buffer | undefined, subject: string): Promise<string | Error> {
    try {
      const decoded = await (await this.#current()).serde.decode(bytes, header, subject);
      if (decoded !== undefined) return decodedJson(decoded);
    } catch (error) {
      if (error instanceof DecodeError) return error;
      throw error;
    }
    // The id may be registered later.
    this.#session = undefined;
    return new Error('it does not begin with the id of a registered schema');
  }

  #current(): Promise<Session> {
    const now = systemClock.elapsed();
    if (this.#session !== undefined && now - this.#openedMs < KEEP_MS) return this.#session;
    this.#openedMs = now;
    return (this.#session = this.#open().then((registry) => ({
      registry,
      serde: new Serde(registry, { isStandardJson: true }),
      found: new Map(),
    })));
  }
}

function asBadSchema(error: unknown): never {
  throw error instanceof RegistryRequestError || error instanceof Refusal
    ? error
    : new ProxyError(CODE.badSchema, messageOf(error));
}

async function load({ registry, serde }: Session, query: SchemaQuery): Promise<Schema> {
  const { subject } = query;
  const { subject: qualified, id, version, schemaType: type = 'AVRO' } = await versionOf(registry, query);
  if (type !== (query.type ?? type))
    throw new ProxyError(CODE.badSchema, `schema ${id} has the type ${type}, not ${query.type}`);
  const encoder = await serde.encoder({ subject: qualified, version }).catch(asBadSchema);
  // A JSON Schema stores the text, and parses it itself.
  const encode = (json: Buffer): Buffer => encoder(type === 'JSON' ? undefined : parseExactJson(json.toString()), json);
  return { subject, id, version, type, encode };
}

async function versionOf(
  registry: RegistryClient,
  { subject, type, text, id, version }: SchemaQuery,
): Promise<Version> {
  const path = subjectPath(subject);
  if (text !== undefined) {
    const body = { schema: text, schemaType: type };
    // A lookup needs no right to register.
    return registry.request<Version>('POST', path, body).catch(async (error: unknown) => {
      if (!(error instanceof RegistryRequestError) || error.status !== 404) throw error;
      await registry.request('POST', `${path}/versions`, body);
      return registry.request<Version>('POST', path, body);
    });
  }
  if (id === undefined) return registry.request<Version>('GET', `${path}/versions/${version ?? 'latest'}`);
  const uses = await registry.request<{ subject: string; version: number }[]>('GET', idPath(id, subject, '/versions'));
  const use = uses.find((each) => each.subject === subject || each.subject.endsWith(`:${subject}`));
  if (use === undefined)
    throw new ProxyError(CODE.registryRefused, `schema ${id} is no version of the subject ${subject}`);
  return registry.request<Version>('GET', `${subjectPath(use.subject)}/versions/${use.version}`);
}
