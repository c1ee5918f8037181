/** How the keys and values with schemas stand in an export, and whether the exported topic would take them. */
import type { ConsumedRecord } from '../../../client/index.ts';
import {
  decodedJson,
  DecodeError,
  parseExactJson,
  schemaHeaderOf,
  Serde,
  UnusableSchemaError,
  type Decoded,
  type Encoder,
  type Part,
  type RegistryClient,
  type SchemaChoice,
} from '../../../schemas/serde/index.ts';
import type { SchemaToRegister } from '../../../contents-format/index.ts';

export type Configs = Readonly<Record<string, unknown>>;

/** Returns a value as a start would read it from the file. */
export type ReadBack = (value: unknown) => Promise<unknown>;

export class SchemaForms {
  readonly #serde: Serde;
  readonly #readBack: ReadBack;
  /** The exported subjects of each id, in all contexts. */
  readonly #subjects: ReadonlyMap<number | undefined, readonly { readonly subject: string }[]>;
  readonly #encoders = new Map<string, Promise<Encoder | undefined>>();

  constructor(registry: RegistryClient, schemas: Readonly<Record<string, SchemaToRegister[]>>, readBack: ReadBack) {
    this.#serde = new Serde(registry);
    this.#readBack = readBack;
    const versions = Object.entries(schemas).flatMap(([subject, all]) => all.map(({ id }) => ({ subject, id })));
    this.#subjects = Map.groupBy(versions, ({ id }) => id);
  }

  /** The properties of a key or value as JSON with its schema. Undefined unless a start makes the same bytes of them. */
  async readable(record: ConsumedRecord, part: Part): Promise<object | undefined> {
    const decoded = schemaHeaderOf(record.headers, part) ? undefined : await this.#decoded(record, part);
    if (decoded === undefined || decoded.value === null) return undefined;
    const schema = { id: decoded.schemaId, ...(decoded.isLaterMessage === true && { message: decoded.message }) };
    const value = parseExactJson(decodedJson(decoded));
    const read = await this.#readBack(value).catch(() => undefined);
    const bytes = await this.#encoded({ ...schema, usedIn: `${record.topic}-${part}` }, read);
    if (bytes === undefined || record[part]?.equals(bytes) !== true) return undefined;
    return { [part]: value, [part === 'key' ? 'keySchema' : 'schema']: 'message' in schema ? schema : schema.id };
  }

  /** Validation can be younger than a record, and the schema of a record can be deleted. */
  async passesValidation(record: ConsumedRecord, part: Part, configs: Configs): Promise<boolean> {
    const { topic, [part]: bytes } = record;
    const needsId =
      (configs[`redpanda.${part}.schema.id.validation`] ?? configs[`confluent.${part}.schema.validation`]) === 'true';
    const checksContent = (configs['ottla.schema.content.validation'] as string | undefined)?.includes(part) === true;
    if (bytes === null || !(needsId || checksContent)) return true;
    const usedIn = `${topic}-${part}`;
    const decoded = await this.#decoded(record, part);
    if (decoded === undefined)
      return !needsId && (await this.#encoded({ subject: usedIn }, undefined, bytes)) !== undefined;
    const { schemaId: id, json, message } = decoded;
    if (checksContent && json && (await this.#encoded({ id, usedIn }, undefined, json)) === undefined) return false;
    const strategy =
      configs[`redpanda.${part}.subject.name.strategy`] ?? configs[`confluent.${part}.subject.name.strategy`];
    const [isByRecord, hasTopic] = /(Topic)?RecordNameStrategy$/.exec(String(strategy)) ?? [];
    const name = isByRecord ? (message ?? (await this.#serde.recordName({ id }, undefined))) : part;
    const own = isByRecord && !hasTopic ? name : `${topic}-${name}`;
    return this.#subjects.get(id)?.some(({ subject }) => subject === own || subject.endsWith(`:${own}`)) === true;
  }

  /** Undefined unless its schema is exported too. */
  async #decoded({ topic, headers, ...record }: ConsumedRecord, part: Part): Promise<Decoded | undefined> {
    const bytes = record[part];
    if (bytes === null || this.#subjects.size === 0) return undefined;
    const decoded = await this.#serde
      .decode(bytes, schemaHeaderOf(headers, part), `${topic}-${part}`)
      .catch((error: unknown) => {
        if (!(error instanceof DecodeError || error instanceof UnusableSchemaError)) throw error;
      });
    return decoded && this.#subjects.has(decoded.schemaId) ? decoded : undefined;
  }

  /** @param json given in place of the value for a JSON Schema */
  async #encoded(choice: SchemaChoice, value: unknown, json?: Buffer): Promise<Buffer | undefined> {
    const key = JSON.stringify(choice);
    const loading = this.#encoders.get(key) ?? this.#serde.encoder(choice).catch(() => undefined);
    this.#encoders.set(key, loading);
    const encode = await loading;
    try {
      return json === undefined || encode?.type === 'JSON' ? encode?.(value, json) : undefined;
    } catch {
      return undefined;
    }
  }
}
