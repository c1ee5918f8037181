import {
  idPath,
  RegistryRequestError,
  registeredSubject,
  schemaHeaderOf,
  subjectPath,
  unframe,
  type Part,
  type RegistryClient,
} from '../serde/index.ts';
import type { RecordHeader } from '../../wire/records/index.ts';

const SCHEMA_NOT_FOUND = 40403;

type Written = Readonly<Partial<Record<Part, Buffer | null>>> & {
  readonly headers?: readonly RecordHeader[] | undefined;
};

/**
 * Checks encoded bytes before they are written: in a topic with a subject, their schema id must belong to that subject. All records pass if
 * the registry gives no answer.
 */
export class IdCheck {
  readonly #registry: () => Promise<RegistryClient | undefined>;
  readonly #topic: string;
  readonly #advice: (part: Part) => string;
  /** True if the part has no subject; otherwise the ids that have passed. */
  readonly #passed: Record<Part, Set<number | string> | true> = { key: new Set(), value: new Set() };

  /** @param advice ends a refusal */
  constructor(registry: () => Promise<RegistryClient | undefined>, topic: string, advice: (part: Part) => string) {
    this.#registry = registry;
    this.#topic = topic;
    this.#advice = advice;
  }

  /** Rejects with the reason. Runs for every record, so it returns a promise only while it must ask the registry. */
  check(record: Written): Promise<void> | undefined {
    return this.#checkPart('key', record)?.then(() => this.check(record)) ?? this.#checkPart('value', record);
  }

  #checkPart(part: Part, { [part]: bytes, headers = [] }: Written): Promise<void> | undefined {
    const passed = this.#passed[part];
    const id = passed === true || !bytes ? undefined : unframe(bytes, schemaHeaderOf(headers, part))?.id;
    return passed === true || id === undefined || passed.has(id) ? undefined : this.#ask(part, id, passed);
  }

  async #ask(part: Part, id: number | string, passed: Set<number | string>): Promise<void> {
    const subject = `${this.#topic}-${part}`;
    const registry = await this.#registry().catch(() => undefined);
    // The response has the subject behind an alias.
    const own = await (registry && registeredSubject(registry, subject))
      ?.then((name) =>
        name === undefined
          ? name
          : registry?.request<{ readonly subject: string }>('GET', `${subjectPath(name)}/versions/latest`),
      )
      .catch(() => undefined);
    if (registry === undefined || own === undefined) return void (this.#passed[part] = true);
    const subjects = await subjectsOf(registry, id, subject).catch((error: unknown) =>
      error instanceof RegistryRequestError && error.code === SCHEMA_NOT_FOUND ? [] : undefined,
    );
    // A subject that is named after a record type can belong to any topic.
    const fits = (each: string): boolean =>
      each === own.subject || each.endsWith(`:${subject}`) || !/-(key|value)$/.test(each);
    if (subjects === undefined || subjects.some(fits)) return void passed.add(id);
    const owner = subjects.length === 0 ? 'is not registered' : `belongs to ${[...new Set(subjects)].join(', ')}`;
    throw new Error(
      `the schema ${id} of the ${part} ${owner}, and the consumers of ${this.#topic} expect one of ${subject}. ${this.#advice(part)}`,
    );
  }
}

/** @param id an id, or a guid, which has an id in each context that has its schema */
export async function subjectsOf(registry: RegistryClient, id: number | string, subject: string): Promise<string[]> {
  const paths =
    typeof id === 'number'
      ? [idPath(id, subject, '/versions')]
      : (await registry.request<{ context: string; id: number }[]>('GET', `/schemas/guids/${id}/ids`)).map((each) =>
          idPath(each.id, `:${each.context}:`, '/versions'),
        );
  const versions = paths.map((path) => registry.request<{ subject: string }[]>('GET', `${path}&deleted=true`));
  return (await Promise.all(versions)).flat().map((each) => each.subject);
}
