/** The operations of the REST API on the state of `_schemas`. */
import { forEachInSlices, type Clock } from '../../base/index.ts';
import { AssociationChanges } from './association-changes.ts';
import {
  deleteConfig,
  deleteContext,
  deleteMode,
  deleteSubject,
  deleteVersion,
  modeInScope,
  setMode,
  updateConfig,
} from './changes.ts';
import { incompatibilities } from './compatibility.ts';
import { inOrder, type Config, type Mode } from './records.ts';
import {
  isStrict,
  lookUp,
  parse,
  register,
  type Registered,
  type SchemaRequest,
  type RegistrationContext,
} from './registration.ts';
import { errors, RegistryError } from './registry-error.ts';
import { storedSource, type SchemaParser } from './schema-parser.ts';
import type { SchemaTag } from './schemas/schema-type.ts';
import { aliased, inScope, withId, type RegistryState, type Version } from './state.ts';
import type { RegistryStore } from './store.ts';
import { changeTags, type TagRequest } from './tagging.ts';
import { ANY_CONTEXT, contextPrefix, DEFAULT_CONTEXT, GLOBAL_CONTEXT, parseSubject } from './subject.ts';

/** The newest version. */
export const LATEST = -1;

export interface Filter {
  readonly deleted: boolean;
  readonly deletedOnly: boolean;
}

export class SchemaRegistry {
  readonly #store: RegistryStore;
  readonly #parser: SchemaParser;

  readonly associations: AssociationChanges;

  /** @param newGuid generates the id of an association */
  constructor(store: RegistryStore, parser: SchemaParser, newGuid: () => string) {
    this.#store = store;
    this.#parser = parser;
    this.associations = new AssociationChanges(store, (subject, state) => this.#scope(subject, state), newGuid);
  }

  /** The current state, for simple look-ups. */
  state(): Promise<RegistryState> {
    return this.#store.read();
  }

  register(
    subject: string,
    request: SchemaRequest,
    options: { readonly normalize: boolean; readonly force: boolean },
  ): Promise<Registered> {
    return this.#store.changeOptimistically((state) => {
      const scope = this.#scope(subject, state);
      return register(subject, request, { ...options, normalize: normalizes(options, scope) }, scope);
    });
  }

  /** Registers a version with other tags as the next one. */
  changeTags(subject: string, version: number, request: TagRequest): Promise<Registered> {
    return this.#store.changeOptimistically((state) => {
      const found = findVersion(state, subject, version, false);
      return changeTags(found, request, this.#scope(found.subject, state));
    });
  }

  /** The tags that a version has for its records and fields. */
  async tags(version: Version): Promise<readonly SchemaTag[]> {
    return this.#parser.run('tags', storedSource(version, await this.#store.read()));
  }

  async lookUp(
    subject: string,
    request: SchemaRequest,
    options: { readonly normalize: boolean; readonly deleted: boolean },
  ): Promise<Version> {
    const state = await this.#store.read();
    for (const each of inContexts(state, subject)) {
      const scope = this.#scope(each, state);
      const normalize = normalizes(options, scope);
      const found = await lookUp(each, request, { normalize, withDeleted: options.deleted }, scope);
      if (found !== undefined) return found;
    }
    if (!hasVersions(state, subject, options.deleted)) throw errors.subjectNotFound(subject);
    throw errors.schemaNotFound();
  }

  /** The subject that an alias refers to; any other subject is returned unchanged. */
  async target(subject: string): Promise<string> {
    return aliased(await this.#store.read(), subject);
  }

  /** A version by number, or the latest. */
  async version(subject: string, version: number, withDeleted: boolean): Promise<Version> {
    return findVersion(await this.#store.read(), subject, version, withDeleted);
  }

  /** The newest version with these metadata properties. */
  async versionWith(
    subject: string,
    properties: readonly (readonly [name: string, value: string])[],
    withDeleted: boolean,
  ): Promise<Version> {
    const state = await this.#store.read();
    for (const each of inContexts(state, subject)) {
      const versions = state.versions(each).filter(({ isDeleted }) => !isDeleted || withDeleted);
      const found = versions.findLast(
        ({ metadata }) => metadata && properties.every(([name, value]) => metadata.properties?.[name] === value),
      );
      if (found !== undefined) return found;
    }
    if (!hasVersions(state, subject, withDeleted)) throw errors.subjectNotFound(subject);
    throw errors.schemaNotFound();
  }

  /** A version with an id; see `withId` for the subjects that are searched. */
  async byId(id: number, subject: string | undefined): Promise<Version> {
    const state = await this.#store.read();
    const [found] = withId(state, id, subject);
    if (found === undefined) throw errors.schemaNotFound(id);
    return found;
  }

  /**
   * All versions with an id. Throws if there are none, not even deleted ones.
   * @param subject only selects the context
   */
  async versionsWithId(id: number, subject: string | undefined, withDeleted: boolean): Promise<readonly Version[]> {
    const state = await this.#store.read();
    const [found] = withId(state, id, subject);
    const versions = state.withId(parseSubject(found?.subject ?? subject ?? '').context, id);
    if (versions.length === 0) throw errors.schemaNotFound();
    return versions.filter(({ isDeleted }) => !isDeleted || withDeleted);
  }

  /** The versions with this guid in all contexts. */
  async byGuid(guid: string): Promise<readonly Version[]> {
    const state = await this.#store.read();
    const found = state.contexts.flatMap((context) => {
      const id = state.idOf(context, guid.toLowerCase());
      return id === undefined ? [] : state.withId(context, id).filter((version) => version.guid === guid.toLowerCase());
    });
    if (found.length === 0) throw errors.schemaNotFound(guid);
    return found;
  }

  /** The text of a version in the requested format. */
  async formatted(version: Registered, format: string): Promise<string> {
    if (format.trim() === '') return version.schema;
    return this.#parser.run('formatted', storedSource(version, await this.#store.read()), format);
  }

  /** Messages about incompatibilities with one version, or by default with those that the compatibility level selects. */
  async compatibility(
    subject: string,
    version: number | undefined,
    request: SchemaRequest,
    options: { readonly normalize: boolean },
  ): Promise<readonly string[]> {
    const state = await this.#store.read();
    const scope = this.#scope(subject, state);
    const one = version === LATEST ? state.latest(subject) : state.version(subject, version ?? 0);
    if (version !== undefined && version !== LATEST && (one === undefined || one.isDeleted))
      throw errors.versionNotFound(version);
    const versions = version === undefined ? state.versions(subject) : one === undefined ? [] : [one];
    const content = await parse(
      subject,
      request,
      { normalize: normalizes(options, scope), isNew: isStrict(request, scope) },
      scope,
    );
    const live = versions.filter(({ isDeleted }) => !isDeleted);
    return incompatibilities(content, live, scope);
  }

  /** Sorted subjects. A plain prefix selects subjects of the default context, a prefix with `:*:` those of all contexts. */
  async subjects(prefix: string, filter: Filter, clock: Clock): Promise<string[]> {
    const state = await this.#store.read();
    const selected: string[] = [];
    await forEachInSlices(clock, state.sortedSubjects(), (subject) => {
      // The subject may be deleted between two slices.
      const versions = hasPrefix(subject, prefix) ? state.versions(subject) : [];
      const areDeleted = versions.every(({ isDeleted }) => isDeleted);
      if (versions.length > 0 && matches(areDeleted, filter)) selected.push(subject);
    });
    return selected;
  }

  /** Sorted subjects with their own config, including those without versions. */
  async configured(prefix: string): Promise<string[]> {
    const { configs } = await this.#store.read();
    return [...configs.keys()].filter((subject) => subject !== '' && hasPrefix(subject, prefix)).sort();
  }

  async versions(subject: string, filter: Filter): Promise<readonly Version[]> {
    const state = await this.#store.read();
    if (!hasVersions(state, subject, filter.deleted || filter.deletedOnly)) throw errors.subjectNotFound(subject);
    return state.versions(subject).filter(({ isDeleted }) => matches(isDeleted, filter));
  }

  /** Schemas that refer to a version. */
  async referrers(version: Version, withDeleted: boolean): Promise<readonly Version[]> {
    const state = await this.#store.read();
    return state.referrers(version.subject, version.version).filter(({ isDeleted }) => !isDeleted || withDeleted);
  }

  deleteVersion(subject: string, version: number, isPermanent: boolean): Promise<number> {
    return this.#store.change((state) => deleteVersion(state, subject, version, isPermanent));
  }

  deleteSubject(subject: string, isPermanent: boolean): Promise<number[]> {
    return this.#store.change((state) => deleteSubject(state, subject, isPermanent));
  }

  /** @param isInherited whether a subject without its own config gets that of its context or the global one */
  async config(subject: string | null, isInherited: boolean): Promise<Config> {
    const state = await this.#store.read();
    if (isInherited) return withLevel(configInScope(state, subject));
    const own = state.config(subject);
    if (own === undefined && !hasDefaults(subject))
      throw new RegistryError(40408, `Subject '${subject}' does not have subject-level compatibility configured`);
    return withLevel(own ?? {});
  }

  updateConfig(subject: string | null, update: Config): Promise<Config> {
    return this.#store.change((state) => updateConfig(state, subject, update));
  }

  /** Returns the deleted config. */
  async deleteConfig(subject: string | null): Promise<Config> {
    const before = (await this.#store.read()).config(subject);
    if (before === undefined && !hasDefaults(subject)) throw errors.subjectNotFound(subject ?? '');
    await this.#store.change((state) => deleteConfig(state, subject));
    return withLevel(before ?? {});
  }

  async mode(subject: string | null, isInherited: boolean): Promise<Mode> {
    const state = await this.#store.read();
    const mode = isInherited
      ? modeInScope(state, subject)
      : (state.mode(subject) ?? (hasDefaults(subject) ? 'READWRITE' : undefined));
    if (mode === undefined)
      throw new RegistryError(40409, `Subject '${subject}' does not have subject-level mode configured`);
    return mode;
  }

  setMode(subject: string | null, mode: Mode | null, isForced: boolean): Promise<void> {
    return this.#store.change((state) => setMode(state, subject, mode, isForced));
  }

  /** Returns the deleted mode. */
  async deleteMode(subject: string | null, isRecursive: boolean): Promise<Mode | undefined> {
    const before = (await this.#store.read()).mode(subject) ?? (hasDefaults(subject) ? 'READWRITE' : undefined);
    if (before === undefined && !isRecursive) throw errors.subjectNotFound(subject ?? '');
    await this.#store.change((state) => deleteMode(state, subject, isRecursive));
    return before;
  }

  deleteContext(context: string): Promise<void> {
    return this.#store.change((state) => deleteContext(state, context));
  }

  #scope(subject: string, state: RegistryState): RegistrationContext {
    return { state, parser: this.#parser, config: configInScope(state, subject), mode: modeInScope(state, subject) };
  }
}

const normalizes = (options: { readonly normalize: boolean }, { config }: RegistrationContext): boolean =>
  options.normalize || config.normalize === true;

const configInScope = (state: RegistryState, subject: string | null): Config =>
  inScope(subject, (each) => state.config(each)) ?? {};

/** The global config and mode have defaults, so they always exist. */
const hasDefaults = (subject: string | null): boolean =>
  subject === null || parseSubject(subject).context === GLOBAL_CONTEXT;

const withLevel = (config: Config): Config =>
  inOrder({ ...config, compatibilityLevel: config.compatibilityLevel ?? 'BACKWARD' });

function findVersion(state: RegistryState, subject: string, version: number, withDeleted: boolean): Version {
  for (const each of inContexts(state, subject)) {
    const found = version === LATEST ? state.latest(each) : state.version(each, version);
    if (found !== undefined && (!found.isDeleted || withDeleted)) return found;
  }
  if (!hasVersions(state, subject, withDeleted)) throw errors.subjectNotFound(subject);
  throw errors.versionNotFound(version);
}

/** The subjects in which a read searches. A subject without a context also stands for its name in all other contexts. */
function inContexts(state: RegistryState, subject: string): readonly string[] {
  const { context, name } = parseSubject(subject);
  return context === DEFAULT_CONTEXT ? state.contexts.map((each) => contextPrefix(each) + name) : [subject];
}

const hasVersions = (state: RegistryState, subject: string, withDeleted: boolean): boolean =>
  state.versions(subject).some(({ isDeleted }) => !isDeleted || withDeleted);

const matches = (isDeleted: boolean, { deleted, deletedOnly }: Filter): boolean =>
  deletedOnly ? isDeleted : deleted || !isDeleted;

function hasPrefix(subject: string, prefix: string): boolean {
  if (prefix.startsWith(ANY_CONTEXT)) return parseSubject(subject).name.startsWith(prefix.slice(ANY_CONTEXT.length));
  return subject.startsWith(prefix) && (prefix.startsWith(':') || !subject.startsWith(':'));
}
