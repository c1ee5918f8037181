/** Registers and looks up schemas, with the checks in the order of Confluent's registry. */
import { incompatibilities, type ComparisonContext } from './compatibility.ts';
import { guidOf } from './guid.ts';
import { mergeMetadata, mergeRuleSets, VERSION_PROPERTY, withoutVersion, withVersion } from './merging.ts';
import type { Config, Metadata, Mode, Reference, RegistryRecord, RuleSet } from './records.ts';
import { errors, RegistryError } from './registry-error.ts';
import { sourceOf, storedSource, withNumbers } from './schema-parser.ts';
import type { SchemaSource } from './schema-process/index.ts';
import type { SchemaTag, SchemaTypeName, TagChanges } from './schemas/schema-type.ts';
import type { RegistryState, Version } from './state.ts';
import { contextPrefix, DEFAULT_CONTEXT, parseSubject } from './subject.ts';

/** The body of a registration or look-up. */
export interface SchemaRequest {
  readonly schema?: string | null;
  readonly schemaType: SchemaTypeName;
  readonly references: readonly Reference[];
  readonly metadata?: Metadata | null;
  readonly ruleSet?: RuleSet | null;
  /** 0 if the request names no version; -1: see `LATEST`. */
  readonly version: number;
  /** The id that the client chooses in mode IMPORT. */
  readonly id: number | undefined;
  readonly tagsToAdd: readonly SchemaTag[];
  readonly tagsToRemove: readonly SchemaTag[];
  /** Whether the schema gets the tags of the latest version. */
  readonly keepsTags: boolean;
}

export interface RegistrationContext extends ComparisonContext {
  readonly mode: Mode;
}

/** The records that a request writes, and its result. */
export interface Change<T> {
  readonly records: readonly RegistryRecord[];
  readonly result: T;
}

export type Registered = Omit<Version, 'isDeleted' | 'timestampMs'>;

/** A parsed schema with all fields that are stored. */
interface Content {
  readonly schema: string;
  readonly schemaType: SchemaTypeName;
  readonly references: readonly Reference[];
  readonly metadata: Metadata | null | undefined;
  readonly ruleSet: RuleSet | null | undefined;
  readonly source: SchemaSource;
}

/** Requests the latest version if it has the same schema, otherwise the next one. */
const LATEST = -1;

export async function register(
  subject: string,
  request: SchemaRequest,
  options: { readonly normalize: boolean; readonly force: boolean },
  scope: RegistrationContext,
): Promise<Change<Registered>> {
  const existing = await registered(subject, request, options, scope);
  return existing === undefined ? registerNew(subject, request, options, scope) : { records: [], result: existing };
}

/** Registers a schema after adding metadata, rules and tags. Returns the existing version if there is an equal one. */
export async function registerNew(
  subject: string,
  requested: SchemaRequest,
  options: { readonly normalize: boolean; readonly force: boolean },
  scope: RegistrationContext,
): Promise<Change<Registered>> {
  const { state, config, mode } = scope;
  const isImport = isImporting(scope);
  const versions = state.versions(subject);
  const live = versions.filter(({ isDeleted }) => !isDeleted);
  const request = await withRequestedTags(subject, requested, scope);
  checkMode(subject, request, mode);
  const next = (versions.at(-1)?.version ?? 0) + 1;
  const completed = isImport
    ? request
    : await withTagsOfLatest(subject, completedBy(config, request, live.at(-1), next), live.at(-1), scope);
  const isNew = isStrict(completed, scope);
  const content = await parse(subject, completed, { normalize: options.normalize && !isImport, isNew }, scope);
  const known = request.version === 0 ? await findSame(content, live.toReversed(), request.id, scope) : undefined;
  if (known !== undefined) return { records: [], result: known };

  if (!isImport && !options.force) {
    const messages = await incompatibilities(content, live, scope);
    if (messages.length > 0)
      throw new RegistryError(
        40901,
        `Schema being registered is incompatible with an earlier schema for subject "${subject}", details: [${messages.join(', ')}]`,
      );
  }
  if (request.version > 0 && request.version !== next && !isImport)
    throw errors.invalidSchema('Version is not one more than previous version');
  const version = request.version > 0 ? request.version : next;
  const { context } = parseSubject(subject);
  const guid = guidOf(content);
  const id = request.id ?? state.idOf(context, guid) ?? state.highestId(context) + 1;
  checkId(context, id, guid, state);
  return {
    records: [
      ...newContext(context, state),
      ...replaced(versions, id, version, state),
      schemaRecord(subject, version, id, content),
    ],
    result: { subject, version, id, guid, ...stored(content) },
  };
}

/**
 * The existing version that a request registers again, as producers do at each start. This succeeds in any mode, and also for a
 * schema that violates the rules for new ones.
 */
async function registered(
  subject: string,
  request: SchemaRequest,
  { normalize }: { readonly normalize: boolean },
  scope: RegistrationContext,
): Promise<Version | undefined> {
  const live = scope.state.versions(subject).filter(({ isDeleted }) => !isDeleted);
  const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet } = scope.config;
  if ((request.schema ?? '').trim() === '') return undefined;
  if (defaultMetadata || overrideMetadata || defaultRuleSet || overrideRuleSet) return undefined;
  if (request.keepsTags || request.tagsToAdd.length > 0 || request.tagsToRemove.length > 0) return undefined;
  const wanted =
    request.version === LATEST
      ? live.slice(-1)
      : live.filter(
          ({ version }) => request.version === 0 || (version === request.version && request.id !== undefined),
        );
  // Parsed even if there is no version to compare, so that an invalid schema gets the same error in any mode.
  const content = await parse(subject, request, { normalize: normalize && !isImporting(scope), isNew: false }, scope);
  return findSame(content, wanted.toReversed(), request.id, scope);
}

/** The version of a subject that has this schema. */
export async function lookUp(
  subject: string,
  request: SchemaRequest,
  options: { readonly normalize: boolean; readonly withDeleted: boolean },
  scope: RegistrationContext,
): Promise<Version | undefined> {
  if ((request.schema ?? '').trim() === '') return undefined;
  const versions = scope.state.versions(subject).filter(({ isDeleted }) => !isDeleted || options.withDeleted);
  const found = async (requested: SchemaRequest): Promise<Version | undefined> =>
    findSame(
      await parse(subject, requested, { normalize: options.normalize, isNew: false }, scope),
      versions.toReversed(),
      undefined,
      scope,
    );
  // Registration adds metadata and rules from the config and the latest version, so the second look-up adds them too.
  const version =
    (await found(request)) ?? (await found(completedBy(scope.config, request, scope.state.latest(subject), undefined)));
  // An invalid schema is reported as invalid, not as unknown.
  if (version === undefined && request.schemaType !== 'AVRO' && isStrict(request, scope))
    await scope.parser.text({
      ...sourceOf({ ...request, schema: request.schema ?? '' }, subject, scope.state, false),
      isNew: true,
    });
  return version;
}

export async function parse(
  subject: string,
  request: SchemaRequest,
  { normalize, isNew }: { readonly normalize: boolean; readonly isNew: boolean },
  scope: RegistrationContext,
): Promise<Content> {
  const { state, parser, config } = scope;
  const { schemaType, metadata, ruleSet } = request;
  const schema = request.schema ?? '';
  if (schema.trim() === '') throw errors.invalidSchema('Empty schema');
  const given = sourceOf({ ...request, schema }, subject, state, isNew);
  const numbered = withNumbers(request.references, subject, state);
  const references = normalize ? normalizedReferences(numbered) : numbered;
  if (config.validateFields === true && !isImporting(scope)) await parser.run('checkFields', given);
  const source = { ...given, normalize };
  return { schema: await parser.text(source), schemaType, references, metadata, ruleSet, source };
}

/** Whether a schema must be valid by the rules for new ones. The config `validateNewSchemas` applies to Avro only. */
export const isStrict = ({ schemaType }: Pick<SchemaRequest, 'schemaType'>, scope: RegistrationContext): boolean =>
  !isImporting(scope) && (schemaType !== 'AVRO' || scope.config.validateNewSchemas !== false);

const isImporting = ({ mode }: RegistrationContext): boolean => mode === 'IMPORT' || mode === 'FORWARD';

/** Sorted by name, subject and version, without duplicates. */
function normalizedReferences(references: readonly Reference[]): Reference[] {
  const byText = new Map(references.map((each) => [JSON.stringify([each.name, each.subject, each.version]), each]));
  const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
  return [...byText.values()].sort(
    (a, b) => compare(a.name, b.name) || compare(a.subject, b.subject) || a.version - b.version,
  );
}

function checkMode(subject: string, { id }: SchemaRequest, mode: Mode): void {
  const where = `Subject ${subject} in context ${contextPrefix(parseSubject(subject).context)}`;
  if (mode === 'READONLY' || mode === 'READONLY_OVERRIDE') throw errors.notPermitted(`${where} is in read-only mode`);
  if (id !== undefined && mode === 'READWRITE') throw errors.notPermitted(`${where} is not in import mode`);
  if (id === undefined && mode !== 'READWRITE') throw errors.notPermitted(`${where} is not in read-write mode`);
}

/** Applies the requested changes of tags. The new version then has its number in the metadata. */
async function withRequestedTags(
  subject: string,
  request: SchemaRequest,
  scope: RegistrationContext,
): Promise<SchemaRequest> {
  const changes = { added: request.tagsToAdd, removed: request.tagsToRemove };
  if (changes.added.length === 0 && changes.removed.length === 0) return request;
  return {
    ...request,
    schema: await withChangedTags(subject, request, changes, scope),
    version: request.version || LATEST,
  };
}

async function withTagsOfLatest(
  subject: string,
  request: SchemaRequest,
  latest: Version | undefined,
  scope: RegistrationContext,
): Promise<SchemaRequest> {
  const added = request.keepsTags && latest ? await scope.parser.run('tags', storedSource(latest, scope.state)) : [];
  return added.length === 0
    ? request
    : { ...request, schema: await withChangedTags(subject, request, { added, removed: [] }, scope) };
}

/** The text of a schema with changed tags. Throws RegistryError 42201 if the record or field of a tag is missing. */
export async function withChangedTags(
  subject: string,
  { schema, schemaType, references }: Pick<SchemaRequest, 'schema' | 'schemaType' | 'references'>,
  changes: TagChanges,
  { parser, state }: RegistrationContext,
): Promise<string> {
  if (!schema) throw errors.invalidSchema('Empty schema');
  return parser.run('withTags', sourceOf({ schema, schemaType, references }, subject, state, false), changes);
}

/** Takes a missing schema from the latest version, and missing metadata and rules from there and from the config. */
function completedBy(
  config: Config,
  request: SchemaRequest,
  latest: Version | undefined,
  nextVersion: number | undefined,
): SchemaRequest {
  const hasSchema = (request.schema ?? '').trim() !== '';
  if (!hasSchema && latest === undefined) throw errors.invalidSchema('Empty schema');
  const base = hasSchema || latest === undefined ? request : { ...request, ...pick(latest) };
  const own = { metadata: request.metadata ?? latest?.metadata, ruleSet: request.ruleSet ?? latest?.ruleSet };
  const metadata = mergeMetadata(mergeMetadata(config.defaultMetadata, own.metadata), config.overrideMetadata);
  const ruleSet = mergeRuleSets(mergeRuleSets(config.defaultRuleSet, own.ruleSet), config.overrideRuleSet);
  const isVersioned = request.version !== 0 || metadata?.properties?.[VERSION_PROPERTY] !== undefined;
  const versioned = nextVersion !== undefined && isVersioned ? withVersion(metadata, nextVersion) : metadata;
  return { ...base, metadata: versioned ?? null, ruleSet: ruleSet ?? null };
}

const pick = ({ schema, schemaType, references }: Version) => ({ schema, schemaType, references });

/**
 * The first of these versions with the same content. Otherwise the first that differs only in the version number in its metadata,
 * or in references to types that the request contains itself.
 */
async function findSame(
  content: Content,
  versions: readonly Version[],
  id: number | undefined,
  scope: RegistrationContext,
): Promise<Version | undefined> {
  const candidates = versions.filter(
    (version) => version.schemaType === content.schemaType && (id === undefined || id === version.id),
  );
  let guid: string | undefined;
  const equal = candidates.find(
    (version) => version.schema === content.schema && version.guid === (guid ??= guidOf(content)),
  );
  if (equal !== undefined) return equal;
  for (const version of candidates) if (await isEquivalent(content, version, scope)) return version;
  return undefined;
}

async function isEquivalent(
  content: Content,
  version: Version,
  { parser, state }: RegistrationContext,
): Promise<boolean> {
  const [own, others] = [versionProperty(content.metadata), versionProperty(version.metadata)];
  if (own !== undefined && others === undefined && own !== String(version.version)) return false;
  const ignoresVersion = (own === undefined) !== (others === undefined);
  const areReferencesResolved = content.references.length === 0 && version.references.length > 0;
  // A stored Protobuf edition can have reserved names in quotes, so it is printed again.
  const needsPrinting = areReferencesResolved || version.schema.startsWith('edition');
  if (!ignoresVersion && !needsPrinting) return false;
  const text = needsPrinting ? await parser.run('formatted', storedSource(version, state), 'resolved') : version.schema;
  const guidOfRest = ({ references, metadata, ruleSet }: Content | Version): string =>
    guidOf({
      schema: '',
      references: areReferencesResolved ? [] : references,
      metadata: ignoresVersion ? withoutVersion(metadata) : metadata,
      ruleSet,
    });
  return text === content.schema && guidOfRest(content) === guidOfRest(version);
}

const versionProperty = (metadata: Metadata | null | undefined): string | undefined =>
  metadata?.properties?.[VERSION_PROPERTY];

/** A record has the id of its schema as an int32. */
const MAX_ID = 2 ** 31 - 1;

function checkId(context: string, id: number, guid: string, state: RegistryState): void {
  if (id > MAX_ID) throw errors.notPermitted(`Context ${context} has no free schema id: the highest is ${MAX_ID}`);
  const other = state.withId(context, id)[0];
  if (other === undefined || other.guid === guid) return;
  throw errors.notPermitted(
    `Overwrite new schema with id ${id} in context ${contextPrefix(context)} is not permitted.`,
  );
}

function newContext(context: string, state: RegistryState): RegistryRecord[] {
  if (context === DEFAULT_CONTEXT || state.contexts.includes(context)) return [];
  return [{ type: 'CONTEXT', context, value: {} }];
}

/** Tombstones for soft-deleted versions with the same id, except those that other schemas refer to. */
function replaced(versions: readonly Version[], id: number, next: number, state: RegistryState): RegistryRecord[] {
  return versions
    .filter(({ isDeleted, ...version }) => isDeleted && version.id === id && version.version < next)
    .filter(({ subject, version }) => state.referrers(subject, version).length === 0)
    .map(({ subject, version }) => ({ type: 'SCHEMA', subject, version, value: null }));
}

const stored = ({ schema, schemaType, references, metadata, ruleSet }: Content) => ({
  schema,
  schemaType,
  references,
  metadata: metadata ?? null,
  ruleSet: ruleSet ?? null,
});

function schemaRecord(subject: string, version: number, id: number, content: Content): RegistryRecord {
  const { schema, schemaType, references, metadata, ruleSet } = content;
  return {
    type: 'SCHEMA',
    subject,
    version,
    value: {
      subject,
      version,
      id,
      schemaType,
      ...(references.length > 0 && { references }),
      ...(metadata && { metadata }),
      ...(ruleSet && { ruleSet }),
      schema,
      deleted: false,
    },
  };
}
