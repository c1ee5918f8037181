import { describeTopics, type ProducerRecord } from '../../../client/index.ts';
import { DEFAULT_SCHEMAS_TOPIC, hasSchemaId, schemaHeaderOf, type Part } from '../../../services/serde/index.ts';
import { needsSchema } from '../../readable-records/index.ts';
import { REGISTRY_URL } from '../session/connection.ts';
import type { Session } from '../session/session.ts';

/** The warning must not delay a command whose registry does not answer, ms. */
const LOOKUP_MS = 3_000;

/** Warns if `produce` sends a key or value without a schema id to a topic that has a schema: its consumers would stop there. */
export class SchemaWarning {
  readonly #session: Session;
  readonly #topic: string;
  readonly #lookups: Partial<Record<Part, Promise<void>>> = {};

  constructor(session: Session, topic: string) {
    this.#session = session;
    this.#topic = topic;
  }

  /** Runs for every record. */
  check({ key, value, headers }: ProducerRecord): void {
    if (key !== null && this.#lookups.key === undefined) this.#checkPart('key', key, headers);
    if (value !== null && this.#lookups.value === undefined) this.#checkPart('value', value, headers);
  }

  async finish(): Promise<void> {
    await Promise.all(Object.values(this.#lookups));
  }

  #checkPart(part: Part, bytes: Buffer, headers: ProducerRecord['headers'] = []): void {
    if (hasSchemaId(bytes, schemaHeaderOf(headers, part))) return;
    // Without a registry or a subject there is nothing to warn of.
    this.#lookups[part] = this.#lookUp(part).catch(() => undefined);
  }

  async #lookUp(part: Part): Promise<void> {
    if (!(await this.#mayHaveRegistry())) return;
    const subject = `${this.#topic}-${part}`;
    const registry = await this.#session.registry(LOOKUP_MS);
    if (!(await needsSchema(await this.#session.client(), registry, this.#topic, part))) return;
    this.#session.progress.clear();
    this.#session.output.note(
      `Warning: ${subject} has a schema, but ${part}s are sent without it, so deserializers will refuse them. --${part}-schema encodes them.`,
    );
  }

  /** The default address is only a guess, which is tried if a registry keeps its topic in this cluster. */
  async #mayHaveRegistry(): Promise<boolean> {
    if ((await this.#session.properties()).has(REGISTRY_URL)) return true;
    const [topic] = await describeTopics(await this.#session.client(), [DEFAULT_SCHEMAS_TOPIC]);
    return topic?.error === undefined;
  }
}
