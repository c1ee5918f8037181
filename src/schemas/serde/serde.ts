import { MESSAGE_NAME } from './annotated.ts';
import type { Codec, Normalize, SchemaSource, SchemaType } from './codec.ts';
import { isPlainObject, signedJson } from './exact-json.ts';
import { compactJson } from './json-text.ts';
import { idPath, RegistryRequestError, subjectPath, type RegistryClient } from './registry-client.ts';
import { PREFIX_BYTES, unframe } from './schema-id.ts';
import { registeredSubject } from './topic-subject.ts';

const NOT_FOUND = 404;
/** Binary records without a schema can contain any number of apparent ids. */
const MAX_CACHED_IDS = 10_000;

/** A registered schema. `usedIn` is the subject of the topic, which selects the context of an id. `message` names a Protobuf message; the default is the first of the schema. */
export type SchemaChoice = (
  | { readonly subject: string; readonly version?: number | 'latest' | undefined }
  | { readonly id: number }
) & { readonly usedIn?: string; readonly message?: string | undefined };

/**
 * Throws an error that names the field if the value does not fit the schema.
 * @param json the text of the value, which a JSON Schema keeps as it is written
 */
export type Encoder = ((value: unknown, json?: Buffer) => Buffer) & { readonly type: SchemaType };

export interface Decoded {
  /** 0 for the schema of a file. */
  readonly schemaId: number;
  readonly type: SchemaType;
  /** A value for `exactJson`: integers beyond 2^53 are bigints, decimals and times are text, and bytes are base64. */
  readonly value: unknown;
  /** With a JSON Schema, the text of the value as it is stored. */
  readonly json?: Buffer | undefined;
  /** The full name of a Protobuf message. */
  readonly message: string | undefined;
  /** Whether that is not the first message of its schema, so that an encoder needs its name. */
  readonly isLaterMessage?: boolean | undefined;
  /** The same function for all records of one schema and message. */
  readonly normalize: Normalize;
}

/** A schema in a response of the registry. */
interface Registered {
  readonly id: number;
  readonly subject?: string;
  readonly schema: string;
  readonly schemaType?: SchemaType;
  readonly references?: readonly { readonly name: string; readonly subject: string; readonly version: number }[];
  readonly ruleSet?: Partial<Record<'domainRules' | 'encodingRules', readonly Rule[] | null>> | null;
}

/** A rule of a data contract. */
interface Rule {
  readonly name: string;
  readonly type?: string;
  readonly mode?: string;
  readonly disabled?: boolean;
}

interface Compiled {
  readonly type: SchemaType;
  readonly codec: Codec;
}

interface Identified extends Compiled {
  readonly schemaId: number;
  /** The path of a schema that is not registered. */
  readonly file?: string;
}

/** The JSON of a decoded key or value, in one line. */
export const decodedJson = ({ json, value }: Decoded): string =>
  json === undefined ? signedJson(value) : compactJson(json).toString();

const versionPath = (subject: string, version: number | 'latest'): string =>
  `${subjectPath(subject)}/versions/${version}`;

function decodedWith({ schemaId, type, codec, file }: Identified, payload: Buffer, isStandardJson = false): Decoded {
  try {
    const { value, json, message, isLaterMessage, normalize } = codec.decode(payload, isStandardJson);
    return { schemaId, type, value, json, message, isLaterMessage, normalize };
  } catch (cause) {
    throw new DecodeError(`the bytes do not fit ${file ?? `schema ${schemaId}`}: ${(cause as Error).message}`, {
      cause,
    });
  }
}

function encoderWith(name: string, type: SchemaType, prefix: Buffer, encode: ReturnType<Codec['encoder']>): Encoder {
  const encoder = (value: unknown, json?: Buffer): Buffer => {
    try {
      const payload = encode(value, json);
      const bytes = Buffer.allocUnsafe(prefix.length + payload.length);
      bytes.set(prefix);
      bytes.set(payload, prefix.length);
      return bytes;
    } catch (cause) {
      throw new Error(`${(cause as Error).message} (the value does not fit ${name})`, { cause });
    }
  };
  return Object.assign(encoder, { type });
}

/** For records without the id of a registered schema. */
export interface BareSerde {
  readonly encode: Encoder;
  /** Throws an error of the name `DecodeError`. */
  readonly decode: (bytes: Buffer) => Decoded;
}

/** Rejects if the schema is invalid. @param file names the schema in messages */
export async function bareSerde(file: string, source: SchemaSource, message: string | undefined): Promise<BareSerde> {
  const { type } = source;
  if (message !== undefined && type !== 'PROTOBUF')
    throw new Error(`the schema has no message ${message}, because its type is ${type}`);
  const { codecOf } = await import('./codecs/codec-of.ts');
  const codec = await codecOf({ ...source, bare: { message } });
  const schema = { schemaId: 0, type, codec, file };
  return {
    encode: encoderWith(file, type, Buffer.alloc(0), codec.encoder(message)),
    decode: (bytes) => decodedWith(schema, bytes),
  };
}

/** Encodes and decodes keys and values. It remembers the schema of each id in each subject. */
export class Serde {
  readonly #registry: RegistryClient;
  readonly #isStandardJson: boolean;
  readonly #byId = new Map<string, Promise<Identified | undefined>>();
  readonly #loaded = new Map<string, Identified | undefined>();

  /** @param options.isStandardJson whether values have Avro's JSON encoding and ProtoJSON, as in Confluent's REST Proxy */
  constructor(registry: RegistryClient, { isStandardJson = false } = {}) {
    this.#isStandardJson = isStandardJson;
    this.#registry = registry;
  }

  /**
   * Resolves to undefined for bytes without the id of a registered schema. Rejects if the registry fails, and with an
   * error of the name `DecodeError` if the bytes do not fit their schema.
   * @param header from `schemaHeaderOf`
   * @param subject `TOPIC-key` or `TOPIC-value`
   */
  async decode(bytes: Buffer, header: Buffer | undefined, subject: string): Promise<Decoded | undefined> {
    const framed = unframe(bytes, header);
    const schema = framed && (await this.#withId(framed.id, subject));
    return framed && schema && decodedWith(schema, framed.payload, this.#isStandardJson);
  }

  /** Like `decode` without a promise, which would cost more than a small record; undefined also if the schema is not loaded yet. */
  decodeKnown(bytes: Buffer, header: Buffer | undefined, subject: string): Decoded | undefined {
    const framed = unframe(bytes, header);
    const schema = framed && this.#loaded.get(`${framed.id} ${subject}`);
    return framed && schema && decodedWith(schema, framed.payload, this.#isStandardJson);
  }

  /** Rejects with RegistryRequestError if the schema is not registered. */
  async encoder(choice: SchemaChoice): Promise<Encoder> {
    const registered = await ('id' in choice
      ? this.#registry.request<Registered>('GET', idPath(choice.id, choice.usedIn))
      : this.#version(choice));
    const name = 'id' in choice ? `schema ${choice.id}` : `the schema of ${choice.subject}`;
    const { domainRules, encodingRules } = registered.ruleSet ?? {};
    const rule = [...(domainRules ?? []), ...(encodingRules ?? [])].find(
      ({ mode, disabled }) => disabled !== true && mode !== 'READ',
    );
    if (rule !== undefined)
      throw new Error(
        `${name} has the rule ${rule.name} of type ${rule.type}, which Ottla cannot run: write its records with a serializer of Confluent`,
      );
    const { type, codec } = await this.#compile(registered);
    if (choice.message !== undefined && type !== 'PROTOBUF')
      throw new Error(`${name} has no message ${choice.message}, because its type is ${type}`);
    const encode = codec.encoder(choice.message, this.#isStandardJson);
    const prefix = Buffer.alloc(PREFIX_BYTES);
    prefix.writeInt32BE('id' in choice ? choice.id : registered.id, 1);
    return encoderWith(name, type, prefix, encode);
  }

  /** The name by which RecordNameStrategy calls the subject of a schema; for Protobuf that of the value's message. */
  async recordName(
    of: { readonly id: number } | { readonly type: SchemaType; readonly text: string },
    value: unknown,
  ): Promise<string | undefined> {
    const schema =
      'id' in of
        ? await this.#registry.request<Registered>('GET', `/schemas/ids/${of.id}`)
        : { schema: of.text, schemaType: of.type };
    const { codec } = await this.#compile(schema);
    const named = schema.schemaType === 'PROTOBUF' && isPlainObject(value) ? value[MESSAGE_NAME] : undefined;
    if (typeof named !== 'string') return codec.checker().recordName(Buffer.of(0));
    // Throws if the schema has no such message.
    codec.encoder(named);
    return named;
  }

  /** Rejects if the consumers of the topic would find another schema under the id, because each context has its own ids. */
  async #version({
    subject: given,
    version = 'latest',
    usedIn,
  }: Extract<SchemaChoice, { subject: string }>): Promise<Registered> {
    const subject = (given === usedIn && (await registeredSubject(this.#registry, given))) || given;
    const registered = await this.#registry.request<Registered>('GET', versionPath(subject, version));
    const context = /^:\.[^:]+:/.exec(subject)?.[0];
    if (usedIn === undefined || context === undefined) return registered;
    const read = await this.#registry.request<Registered>('GET', idPath(registered.id, usedIn)).catch(() => undefined);
    if (read?.schema === registered.schema) return registered;
    throw new Error(
      `consumers would look up the id ${registered.id} of ${subject} in another context: register the schema as ${context}${usedIn} too`,
    );
  }

  #withId(id: number | string, subject: string): Promise<Identified | undefined> {
    const key = `${id} ${subject}`;
    const known = this.#byId.get(key);
    if (known !== undefined) return known;
    if (this.#byId.size >= MAX_CACHED_IDS) for (const each of [this.#byId, this.#loaded]) each.clear();
    const loading = this.#load(id, subject);
    this.#byId.set(key, loading);
    loading.then(
      (schema) => this.#loaded.set(key, schema),
      () => this.#byId.delete(key),
    );
    return loading;
  }

  async #load(id: number | string, subject: string): Promise<Identified | undefined> {
    const path = typeof id === 'number' ? idPath(id, subject) : `/schemas/guids/${id}`;
    const registered = await this.#registry.request<Registered>('GET', path).catch((error: unknown) => {
      if (error instanceof RegistryRequestError && error.status === NOT_FOUND) return undefined;
      throw error;
    });
    if (registered === undefined) return undefined;
    const schemaId = typeof id === 'number' ? id : await this.#idOfGuid(path);
    return schemaId === undefined ? undefined : { ...(await this.#compile(registered)), schemaId };
  }

  /** A schema has one id in each context. That of the default context is preferred. */
  async #idOfGuid(path: string): Promise<number | undefined> {
    const ids = await this.#registry.request<readonly { context: string; id: number }[]>('GET', `${path}/ids`);
    return (ids.find(({ context }) => context === '.') ?? ids[0])?.id;
  }

  async #compile(registered: Omit<Registered, 'id'>): Promise<Compiled> {
    const { schema: text, schemaType: type = 'AVRO' } = registered;
    const references = await this.#referencesOf(registered);
    const { codecOf } = await import('./codecs/codec-of.ts');
    return { type, codec: await codecOf({ type, text, references }) };
  }

  async #referencesOf(root: Omit<Registered, 'id'>): Promise<ReadonlyMap<string, string>> {
    const texts = new Map<string, string>();
    const seen = new Set<string>();
    const add = async ({ subject: parent = '', references = [] }: typeof root): Promise<void> => {
      for (const { name, subject, version } of references) {
        if (seen.has(name)) continue;
        seen.add(name);
        // A subject without a context is in the context of the schema that refers to it.
        const context = subject.startsWith(':.') ? '' : (/^:\.[^:]*:/.exec(parent)?.[0] ?? '');
        const path = `${versionPath(context + subject, version)}?deleted=true`;
        const referenced = await this.#registry.request<Registered>('GET', path);
        await add(referenced);
        texts.set(name, referenced.schema);
      }
    };
    await add(root);
    return texts;
  }
}

/** The bytes of a key or value do not fit their schema. */
export class DecodeError extends Error {
  override name = 'DecodeError';
}
