/** Parses schemas with the schemas that they refer to. */
import { MAX_SIZE_WITH_REFERENCES } from './limits.ts';
import { errors, RegistryError } from './registry-error.ts';
import type { Reference } from './records.ts';
import { keyOf, SizedCache, sizeOf, type RunTask, type SchemaSource } from './schema-process/index.ts';
import type { SchemaTypeName } from './schemas/schema-type.ts';
import type { RegistryState, Version } from './state.ts';
import { subjectInContextOf } from './subject.ts';

/** A schema with the fields of a request. */
export interface SchemaInput {
  readonly schema: string;
  readonly schemaType: SchemaTypeName;
  readonly references: readonly Reference[];
}

/** Characters of the printed texts in the cache, and of the largest schema that it takes. */
const KEPT_CHARACTERS = 8 * 1024 * 1024;
const MAX_KEPT_SIZE = 256 * 1024;

export class SchemaParser {
  readonly run: RunTask;
  /** Producers send the same schemas at each start; these requests need no task. */
  readonly #texts = new SizedCache<string>(KEPT_CHARACTERS);

  constructor(run: RunTask) {
    this.run = run;
  }

  /** The text to store. Rejects with RegistryError 42201 for an invalid schema. */
  async text(source: SchemaSource): Promise<string> {
    if (sizeOf(source) > MAX_KEPT_SIZE) return this.run('text', source);
    const key = keyOf(source);
    const text = this.#texts.get(key) ?? (await this.run('text', source));
    this.#texts.set(key, text, key.length + text.length);
    return text;
  }
}

/**
 * A schema with the texts of its references. Throws RegistryError 42201 for an unknown reference.
 * @param subject references without a context are in the context of this subject
 * @param isNew whether the schema is validated strictly, and must not refer to deleted versions
 */
export function sourceOf(input: SchemaInput, subject: string, state: RegistryState, isNew: boolean): SchemaSource {
  const references = [...textsOf(input.references, subject, state, !isNew)];
  const source = { schemaType: input.schemaType, text: input.schema, references, isNew, normalize: false };
  if (sizeOf(source) > MAX_SIZE_WITH_REFERENCES)
    throw errors.schemaTooLarge(`with its references it has more than ${MAX_SIZE_WITH_REFERENCES} characters`);
  return source;
}

export const storedSource = (version: SchemaInput & Pick<Version, 'subject'>, state: RegistryState): SchemaSource =>
  sourceOf(version, version.subject, state, false);

/** The texts of all directly and indirectly referenced schemas by name. Each one follows those that it refers to itself. */
function textsOf(
  references: readonly Reference[],
  subject: string,
  state: RegistryState,
  withDeleted: boolean,
  found = new Map<string, string>(),
): ReadonlyMap<string, string> {
  for (const reference of references) {
    if (found.has(reference.name)) continue;
    const referred = referredVersion(reference, subject, state, withDeleted);
    textsOf(referred.references, referred.subject, state, withDeleted, found);
    found.set(reference.name, referred.schema);
  }
  return found;
}

function referredVersion(reference: Reference, subject: string, state: RegistryState, withDeleted: boolean): Version {
  const target = subjectInContextOf(subject, reference.subject);
  const version = reference.version === -1 ? state.latest(target) : state.version(target, reference.version);
  if (version !== undefined && (!version.isDeleted || withDeleted)) return version;
  throw new RegistryError(42201, `No schema reference found for subject "${target}" and version ${reference.version}`);
}

/** References with -1 replaced by the number of the latest version, as they are stored. */
export function withNumbers(references: readonly Reference[], subject: string, state: RegistryState): Reference[] {
  return references.map((reference) => ({
    ...reference,
    version: reference.version === -1 ? referredVersion(reference, subject, state, false).version : reference.version,
  }));
}
