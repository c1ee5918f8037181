import { describeTopics, type ProducerRecord } from '../../client/index.ts';
import {
  DEFAULT_SCHEMAS_TOPIC,
  hasSchemaId,
  schemaHeaderOf,
  type Part,
  type RegistryClient,
} from '../../schemas/serde/index.ts';
import { expiryCheckOf, IdCheck, needsSchema, type ExpiryCheck } from '../../schemas/readable-records/index.ts';
import { REGISTRY_URL } from '../session/connection.ts';
import type { Session } from '../session/session.ts';

export interface CheckOptions {
  readonly withoutSchema?: boolean;
  readonly allowExpired?: boolean;
}

/** A registry that does not answer must not hold up the command, ms. */
const LOOKUP_MS = 3_000;

/** Refuses the records of `produce` at which deserializers would stop, or that retention would delete at once. */
export class RecordChecks {
  readonly #session: Session;
  readonly #topic: string;
  /** The parts that may lack a schema id. */
  readonly #isFree: Record<Part, boolean>;
  readonly #ids: IdCheck | undefined;
  #expiry: ExpiryCheck | undefined;

  constructor(session: Session, topic: string, { withoutSchema = false, allowExpired = false }: CheckOptions) {
    this.#session = session;
    this.#topic = topic;
    this.#isFree = { key: withoutSchema, value: withoutSchema };
    const advice = (part: Part): string =>
      `--${part}-schema encodes JSON with that subject, and --without-schema skips this check`;
    this.#ids = withoutSchema ? undefined : new IdCheck(() => this.#registry(), topic, advice);
    this.#expiry = allowExpired ? () => undefined : undefined;
  }

  /** Whether each record that has only a value passes. */
  get isFree(): boolean {
    return this.#isFree.value;
  }

  /** Throws or rejects with the reason. Runs for every record, so it returns a promise only while it must ask the cluster. */
  check(record: ProducerRecord): Promise<void> | undefined {
    if (this.#isUnchecked('key', record)) return this.#checkSchema('key').then(() => this.check(record));
    if (this.#isUnchecked('value', record)) return this.#checkSchema('value').then(() => this.check(record));
    const asking = this.#ids?.check(record);
    if (asking !== undefined) return asking.then(() => this.check(record));
    if (record.timestampMs === undefined) return undefined;
    if (this.#expiry === undefined) return this.#readRetention().then(() => this.check(record));
    const problem = this.#expiry(record.timestampMs);
    if (problem === undefined) return undefined;
    throw new Error(
      `${problem}. Keep such records with \`ottla configs set --topic ${this.#topic} retention.ms=-1\`, or add --allow-expired`,
    );
  }

  #isUnchecked(part: Part, { [part]: bytes, headers = [] }: ProducerRecord): boolean {
    return !this.#isFree[part] && bytes !== null && !hasSchemaId(bytes, schemaHeaderOf(headers, part));
  }

  async #readRetention(): Promise<void> {
    this.#expiry = await expiryCheckOf(await this.#session.client(), this.#topic);
  }

  async #checkSchema(part: Part): Promise<void> {
    // Without a registry or a subject, nothing shows that consumers expect a schema.
    if (await this.#hasSchema(part).catch(() => false))
      throw new Error(
        `${this.#topic}-${part} has a schema, so deserializers would stop at a ${part} without it. ` +
          `--${part}-schema encodes JSON, and --without-schema sends the ${part} as it is`,
      );
    this.#isFree[part] = true;
  }

  async #hasSchema(part: Part): Promise<boolean> {
    const registry = await this.#registry();
    return registry !== undefined && needsSchema(await this.#session.client(), registry, this.#topic, part);
  }

  async #registry(): Promise<RegistryClient | undefined> {
    // The default address is only a guess, which is tried if a registry keeps its topic in this cluster.
    if (!(await this.#session.properties()).has(REGISTRY_URL)) {
      const [topic] = await describeTopics(await this.#session.client(), [DEFAULT_SCHEMAS_TOPIC]);
      if (topic?.error !== undefined) return undefined;
    }
    return this.#session.registry(LOOKUP_MS);
  }
}
