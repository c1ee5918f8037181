/** The state of the registry. Only records of the topic `_schemas` change it. */
import { guidOf } from './guid.ts';
import type { Association, AssociationKey, Config, Mode, RegistryRecord, SchemaValue } from './records.ts';
import type { SchemaTypeName } from './schemas/schema-type.ts';
import {
  canonicalSubject,
  contextPrefix,
  DEFAULT_CONTEXT,
  GLOBAL_CONTEXT,
  isInScope,
  parseSubject,
  subjectInContextOf,
} from './subject.ts';

/** A version of a subject. */
export interface Version extends Omit<SchemaValue, 'schemaType' | 'references' | 'deleted'> {
  readonly schemaType: SchemaTypeName;
  readonly references: NonNullable<SchemaValue['references']>;
  readonly isDeleted: boolean;
  readonly guid: string;
  readonly timestampMs: number;
}

export interface StoredAssociation extends Association {
  readonly createdMs: number;
  readonly updatedMs: number;
}

/** The ids of the schemas in a context. */
class Ids {
  /** The id in the context's NOOP record. */
  kept = 0;
  /** The newest version with an id, by id and subject. */
  readonly versions = new Map<number, Map<string, number>>();
  readonly byGuid = new Map<string, number>();
}

export class RegistryState {
  /** Versions in rising order, by subject. */
  readonly #subjects = new Map<string, Map<number, Version>>();
  /** The last result of `sortedSubjects`, and the subjects that were added since. */
  #listed: { readonly sorted: readonly string[]; readonly added: Set<string> } | undefined;
  readonly #ids = new Map<string, Ids>();
  readonly #contexts = new Set<string>();
  readonly #configs = new Map<string, Config>();
  readonly #modes = new Map<string, Mode>();
  readonly #associations = new Map<string, StoredAssociation>();
  /** Versions that refer to a version, by `subject version`. */
  readonly #referrers = new Map<string, Set<Version>>();
  readonly #highestIds: Map<string, number>;

  /** @param highestIds by context. The state raises them, and gives out only higher ones. */
  constructor(highestIds: Map<string, number>) {
    this.#highestIds = highestIds;
  }

  replay(record: RegistryRecord, timestampMs: number): void {
    switch (record.type) {
      case 'SCHEMA':
        return record.value === null
          ? this.#remove(record.subject, record.version)
          : this.#put(record.subject, record.version, record.value, timestampMs);
      case 'DELETE_SUBJECT':
        if (record.value === null) return;
        for (const version of this.versions(record.subject))
          if (version.version <= record.value.version && !version.isDeleted)
            this.#replace(version, { ...version, isDeleted: true });
        return;
      case 'CLEAR_SUBJECT':
        if (record.value === null) return;
        for (const [subject, versions] of this.#subjects)
          if (isInScope(record.subject, subject))
            for (const { version, isDeleted } of versions.values()) if (isDeleted) this.#remove(subject, version);
        return;
      case 'CONFIG':
        return put(this.#configs, record.subject, record.value);
      case 'MODE':
        return put(this.#modes, record.subject, record.value?.mode ?? null);
      case 'ASSOC':
        return this.#associate(textOf(record.key), record.value, timestampMs);
      case 'NOOP':
        this.#idsOf(record.context).kept = record.value.highestId;
        return this.#noteId(record.context, record.value.highestId);
      case 'CONTEXT':
        if (record.value === null) this.#contexts.delete(record.context);
        else this.#contexts.add(record.context);
    }
  }

  /** All subjects, in no particular order. */
  get subjects(): Iterable<string> {
    return this.#subjects.keys();
  }

  /** Begins with the last result, because sorting a nearly sorted list takes linear time. */
  sortedSubjects(): readonly string[] {
    const { sorted = [], added = this.#subjects } = this.#listed ?? {};
    if (added.size === 0 && sorted.length === this.#subjects.size) return sorted;
    const kept = sorted.filter((subject) => this.#subjects.has(subject) && !added.has(subject));
    this.#listed = { sorted: [...kept, ...added.keys()].sort(), added: new Set() };
    return this.#listed.sorted;
  }

  /** All versions of a subject, deleted ones included, in rising order. */
  versions(subject: string): readonly Version[] {
    return [...(this.#subjects.get(subject)?.values() ?? [])].sort((a, b) => a.version - b.version);
  }

  version(subject: string, version: number): Version | undefined {
    return this.#subjects.get(subject)?.get(version);
  }

  /** The newest version that is not deleted. */
  latest(subject: string): Version | undefined {
    return this.versions(subject).findLast(({ isDeleted }) => !isDeleted);
  }

  /** All contexts, the default one first. */
  get contexts(): readonly string[] {
    return [DEFAULT_CONTEXT, ...[...this.#contexts].sort()];
  }

  /** Versions with an id in a context. */
  withId(context: string, id: number): readonly Version[] {
    const versions = this.#ids.get(context)?.versions.get(id) ?? new Map<string, number>();
    return [...versions].flatMap(([subject, version]) => this.version(subject, version) ?? []);
  }

  idOf(context: string, guid: string): number | undefined {
    return this.#ids.get(context)?.byGuid.get(guid);
  }

  /** The highest id of a context in all replayed records, also if its schema was deleted since. */
  highestId(context: string): number {
    return this.#highestIds.get(context) ?? 0;
  }

  /** The records that must precede a change, so that compaction cannot remove the last record with the highest id of a context. */
  keepingHighestIds(change: readonly RegistryRecord[]): RegistryRecord[] {
    // The id of each changed version after the change; undefined for a deletion.
    const newIds = new Map<Version | undefined, number | undefined>();
    for (const record of change)
      if (record.type === 'SCHEMA') newIds.set(this.version(record.subject, record.version), record.value?.id);
    const losesId = (version: Version): boolean => newIds.has(version) && newIds.get(version) !== version.id;
    // Thousands of subjects can share an id, and a change names few of them.
    const losesHighest = (context: string, highest: number): boolean =>
      (this.#idsOf(context).versions.get(highest)?.size ?? 0) <= newIds.size &&
      this.withId(context, highest).every(losesId);
    return [...this.#highestIds]
      .filter(([context, highest]) => highest > this.#idsOf(context).kept && losesHighest(context, highest))
      .map(([context, highest]) => ({ type: 'NOOP', context, value: { highestId: highest } }));
  }

  referrers(subject: string, version: number): readonly Version[] {
    return [...(this.#referrers.get(`${subject} ${version}`) ?? [])];
  }

  /** The subject's or context's own config. `null` is the global one. */
  config(subject: string | null): Config | undefined {
    return this.#configs.get(subject ?? '');
  }

  mode(subject: string | null): Mode | undefined {
    return this.#modes.get(subject ?? '');
  }

  /** Subjects and contexts with a mode of their own. */
  get subjectsWithMode(): readonly string[] {
    return [...this.#modes.keys()].filter((subject) => subject !== '');
  }

  /** Sorted by resource, then by type. */
  get associations(): readonly StoredAssociation[] {
    return [...this.#associations].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, association]) => association);
  }

  get configs(): ReadonlyMap<string, Config> {
    return this.#configs;
  }

  #idsOf(context: string): Ids {
    const ids = this.#ids.get(context) ?? new Ids();
    this.#ids.set(context, ids);
    return ids;
  }

  #noteId(context: string, id: number): void {
    if (id > this.highestId(context)) this.#highestIds.set(context, id);
  }

  #associate(key: string, value: Association | null, timestampMs: number): void {
    if (value === null) this.#associations.delete(key);
    else {
      const createdMs = this.#associations.get(key)?.createdMs ?? timestampMs;
      this.#associations.set(key, { ...value, createdMs, updatedMs: timestampMs });
    }
  }

  #put(subject: string, version: number, value: SchemaValue, timestampMs: number): void {
    const { schemaType = 'AVRO', references = [], deleted = false, ...rest } = value;
    const guid = guidOf({ ...value, references });
    const next: Version = { ...rest, subject, version, schemaType, references, isDeleted: deleted, guid, timestampMs };
    this.#replace(this.version(subject, version), next);
  }

  #replace(before: Version | undefined, next: Version): void {
    if (before !== undefined) this.#forget(before);
    const versions = this.#subjects.get(next.subject) ?? new Map<number, Version>();
    if (versions.size === 0) this.#listed?.added.add(next.subject);
    this.#subjects.set(next.subject, versions.set(next.version, next));
    const { context } = parseSubject(next.subject);
    const ids = this.#idsOf(context);
    const withId = ids.versions.get(next.id) ?? new Map<string, number>();
    ids.versions.set(next.id, withId.set(next.subject, Math.max(next.version, withId.get(next.subject) ?? 0)));
    ids.byGuid.set(next.guid, next.id);
    this.#noteId(context, next.id);
    for (const key of referenceKeys(next)) this.#referrers.set(key, (this.#referrers.get(key) ?? new Set()).add(next));
  }

  #remove(subject: string, version: number): void {
    const before = this.version(subject, version);
    if (before === undefined) return;
    const versions = this.#subjects.get(subject);
    versions?.delete(version);
    if (versions?.size === 0) {
      this.#subjects.delete(subject);
      this.#listed?.added.delete(subject);
    }
    this.#forget(before);
  }

  /** Removes a version from the indexes. */
  #forget(version: Version): void {
    for (const key of referenceKeys(version)) {
      const referrers = this.#referrers.get(key);
      referrers?.delete(version);
      if (referrers?.size === 0) this.#referrers.delete(key);
    }
    const ids = this.#ids.get(parseSubject(version.subject).context);
    const withId = ids?.versions.get(version.id);
    if (ids === undefined || withId?.get(version.subject) !== version.version) return;
    withId.delete(version.subject);
    // Another version of the subject may have the same id.
    const other = this.versions(version.subject).findLast((each) => each.id === version.id && each !== version);
    if (other !== undefined) withId.set(other.subject, other.version);
    if (withId.size > 0) return;
    ids.versions.delete(version.id);
    if (ids.byGuid.get(version.guid) === version.id) ids.byGuid.delete(version.guid);
  }
}

const referenceKeys = ({ subject, references }: Version): string[] =>
  references.map((reference) => `${subjectInContextOf(subject, reference.subject)} ${reference.version}`);

const textOf = (key: AssociationKey): string =>
  JSON.stringify([key.resourceName, key.resourceNamespace, key.resourceType, key.associationType, key.subject]);

function put<T>(map: Map<string, T>, subject: string | null, value: T | null): void {
  const key = subject === null ? '' : canonicalSubject(subject);
  if (value === null) map.delete(key);
  else map.set(key, value);
}

/**
 * The value that applies to a subject: the first one found for the subject, its context and the global context. The default
 * context has the global config and mode.
 */
export function inScope<T>(subject: string | null, own: (subject: string | null) => T | undefined): T | undefined {
  const context = subject === null ? DEFAULT_CONTEXT : parseSubject(subject).context;
  const ofContext = context === DEFAULT_CONTEXT ? null : contextPrefix(context);
  return own(subject) ?? own(ofContext) ?? own(contextPrefix(GLOBAL_CONTEXT));
}

/** The subject that an alias refers to; any other subject is returned unchanged. */
export function aliased(state: RegistryState, subject: string): string {
  const alias = subject === '' ? undefined : state.config(subject)?.alias;
  return alias ? subjectInContextOf(subject, alias) : subject;
}

/** Versions of the subject with an id. In the default context, other contexts and then other subjects are searched too. */
export function withId(state: RegistryState, id: number, requested: string | undefined): readonly Version[] {
  const subject = aliased(state, canonicalSubject(requested ?? ''));
  const { context, name } = parseSubject(subject);
  const own = state.withId(context, id);
  if (name === '') return own;
  const ofSubject = own.filter((version) => version.subject === subject);
  if (ofSubject.length > 0) return ofSubject;
  if (context !== DEFAULT_CONTEXT) return [];
  for (const other of state.contexts.slice(1)) {
    const found = state.withId(other, id).filter((version) => version.subject === contextPrefix(other) + name);
    if (found.length > 0) return found;
  }
  return own;
}
