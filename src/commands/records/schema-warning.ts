import { describeTopics, type ProducerRecord } from '../../client/index.ts';
import { DEFAULT_SCHEMAS_TOPIC, hasSchemaId, schemaHeaderOf, type Part } from '../../serde/index.ts';
import { REGISTRY_URL } from '../session/connection.ts';
import type { Session } from '../session/session.ts';

/** The warning must not delay a command whose registry does not answer, ms. */
const LOOKUP_MS = 3_000;
const PARTS = ['key', 'value'] as const;

/** Warns if `produce` sends a key or value without a schema id to a topic that has a schema: its consumers would stop there. */
export class SchemaWarning {
  readonly #session: Session;
  readonly #topic: string;
  readonly #lookups: Partial<Record<Part, Promise<void>>> = {};

  constructor(session: Session, topic: string) {
    this.#session = session;
    this.#topic = topic;
  }

  check(record: ProducerRecord): void {
    for (const part of PARTS) {
      const bytes = record[part];
      if (bytes === null || this.#lookups[part] !== undefined) continue;
      // Without a registry or a subject there is nothing to warn of.
      if (!hasSchemaId(bytes, schemaHeaderOf(record.headers ?? [], part)))
        this.#lookups[part] = this.#lookUp(part).catch(() => undefined);
    }
  }

  async finish(): Promise<void> {
    await Promise.all(Object.values(this.#lookups));
  }

  async #lookUp(part: Part): Promise<void> {
    if (!(await this.#mayHaveRegistry())) return;
    const subject = `${this.#topic}-${part}`;
    const registry = await this.#session.registry(LOOKUP_MS);
    await registry.request('GET', `/subjects/${encodeURIComponent(subject)}/versions`);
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
