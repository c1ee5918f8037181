/**
 * Associations of topics with subjects. Serializers look up the subject of a topic here before they derive it from the topic's
 * name. The rules are those of Confluent's AbstractSchemaRegistry.
 */
import {
  checkSubject,
  ownSubject,
  withDefaults,
  type AssociationRequest,
  type Resource,
  type WantedAssociation,
} from './association-request.ts';
import { authorizeAssociation, type Demand } from './association-rights.ts';
import { modeInScope } from './changes.ts';
import { incompatibilities } from './compatibility.ts';
import type { Association, RegistryRecord } from './records.ts';
import { isStrict, lookUp, parse, type RegistrationContext } from './registration.ts';
import { errors, RegistryError } from './registry-error.ts';
import { aliased, type RegistryState, type StoredAssociation } from './state.ts';
import { canonicalSubject, parseSubject, subjectInContextOf } from './subject.ts';

export interface AssociationFilter {
  /** Undefined selects all types. */
  readonly resourceType?: string | undefined;
  /** An empty list selects both keys and values. */
  readonly associationTypes: readonly string[];
  readonly lifecycle?: string | undefined;
}

export interface AssociationOptions {
  /** Whether an existing association of the topic is an error. */
  readonly isCreate: boolean;
  /** Whether the request is only checked. */
  readonly dryRun: boolean;
  /** The context of subjects that name none, in the form `:.ctx:`; empty for the default context. */
  readonly context: string;
  readonly demand: Demand;
}

/** A validated association, with the record that it requires. */
export interface Planned extends WantedAssociation {
  readonly subject: string;
  /** The record to write; undefined if the association exists. */
  readonly value: Association | undefined;
}

/** Stands for any namespace or any name. */
const ANY = '-';

export const matchesFilter = (
  association: Association,
  { resourceType, associationTypes, lifecycle }: AssociationFilter,
): boolean =>
  (resourceType === undefined || association.resourceType === resourceType) &&
  (associationTypes.length === 0 || associationTypes.includes(association.associationType)) &&
  (lifecycle === undefined || association.lifecycle === lifecycle);

export const isOfResource = (association: Association, namespace: string, name: string): boolean =>
  (namespace === ANY || association.resourceNamespace === namespace) &&
  (name === ANY || association.resourceName === name);

/**
 * Determines the record of each requested association. Throws RegistryError if one of them is not possible.
 * @param scopeOf returns the config and mode that apply to a subject
 */
export async function planAssociations(
  state: RegistryState,
  request: AssociationRequest,
  { isCreate, dryRun, context, demand }: AssociationOptions,
  scopeOf: (subject: string) => RegistrationContext,
  newGuid: () => string,
): Promise<readonly Planned[]> {
  authorizeAssociation(state, request, { context, demand });
  const named = request.associations.map((wanted) => {
    if (wanted.subject === undefined) return wanted;
    const target = aliased(state, subjectInContextOf(context, wanted.subject));
    checkChangeable(state, target);
    return { ...wanted, subject: target };
  });
  const types = new Set<string>();
  for (const { associationType } of named)
    if (types.size === types.add(associationType).size)
      throw errors.invalidAssociation('associationType', `Duplicate association type: ${associationType}`);

  const known = existing(state, request, dryRun && isCreate);
  const planned: Planned[] = [];
  for (const wanted of named) {
    const before = known.find(({ associationType }) => associationType === wanted.associationType);
    planned.push(await plan(state, request, wanted, { before, isCreate, scopeOf, newGuid }));
  }
  for (const each of planned)
    checkOthers(
      state,
      each,
      known.find(({ associationType }) => associationType === each.associationType),
    );
  for (const { subject, schema, normalize } of planned) {
    if (schema === undefined) continue;
    const scope = scopeOf(subject);
    const live = state.versions(subject).filter(({ isDeleted }) => !isDeleted);
    const content = await parse(subject, schema, { normalize, isNew: isStrict(schema, scope) }, scope);
    const messages = await incompatibilities(content, live, scope);
    if (messages.length > 0) throw new RegistryError(40901, `[${messages.join(', ')}]`);
  }
  return planned;
}

/** The existing associations of the resource. A dry run without a resource id finds them by name, the newest first. */
function existing(state: RegistryState, resource: Resource, isByName: boolean): readonly StoredAssociation[] {
  const ofType = state.associations.filter(({ resourceType }) => resourceType === resource.resourceType);
  if (resource.resourceId !== '' || !isByName)
    return ofType.filter(({ resourceId }) => resourceId === resource.resourceId);
  return ofType
    .filter((each) => isOfResource(each, resource.resourceNamespace, resource.resourceName))
    .sort((a, b) => b.updatedMs - a.updatedMs);
}

interface Circumstances {
  readonly before: Association | undefined;
  readonly isCreate: boolean;
  readonly scopeOf: (subject: string) => RegistrationContext;
  readonly newGuid: () => string;
}

async function plan(
  state: RegistryState,
  resource: Resource,
  given: WantedAssociation,
  { before, isCreate, scopeOf, newGuid }: Circumstances,
): Promise<Planned> {
  const invalid = errors.invalidAssociation;
  const wanted = before === undefined && !isCreate ? withDefaults(given, false) : given;
  const own = ownSubject(resource, wanted.associationType);
  const lifecycle = wanted.lifecycle ?? before?.lifecycle ?? 'WEAK';
  const subject = wanted.subject ?? before?.subject ?? (lifecycle === 'STRONG' ? own : undefined);
  if (subject === undefined) throw invalid('subject', 'must be provided for WEAK associations');
  if (lifecycle === 'WEAK' && wanted.schema !== undefined)
    throw invalid('lifecycle', 'cannot be WEAK when schema is provided');
  const frozen = before?.frozen ?? wanted.frozen === true;
  checkSubject(subject, own, { lifecycle, frozen });
  const hasSchema = async (): Promise<boolean> =>
    wanted.schema !== undefined &&
    (await lookUp(subject, wanted.schema, { normalize: wanted.normalize, withDeleted: false }, scopeOf(subject))) !==
      undefined;
  const { associationType } = wanted;
  const { resourceName, resourceNamespace, resourceId, resourceType } = before ?? resource;
  const value: Association = {
    ...{ guid: before?.guid ?? newGuid(), resourceName, resourceNamespace, resourceId, resourceType },
    ...{ associationType, subject, lifecycle, frozen },
  };

  if (before === undefined) {
    if (frozen && modeInScope(state, subject) !== 'IMPORT') {
      if (isCreate && wanted.schema === undefined)
        throw invalid('schema', 'schema must be provided when creating a frozen association');
      const latest = state.latest(subject);
      if (latest !== undefined && (latest.version !== 1 || !(await hasSchema())))
        throw invalid('frozen', 'cannot create a frozen association when schemas already exist in the subject');
    }
    return { ...wanted, subject, lifecycle, value };
  }
  const exists = new RegistryError(
    40903,
    `An association of type '${associationType}' already exists for resource '${resourceName}'`,
  );
  const isSame =
    before.subject === subject &&
    (wanted.lifecycle ?? before.lifecycle) === before.lifecycle &&
    (wanted.frozen ?? before.frozen) === before.frozen;
  if (isSame) {
    if (isCreate && wanted.schema !== undefined && !(await hasSchema())) throw exists;
    return { ...wanted, subject, lifecycle, value: undefined };
  }
  if (isCreate) throw exists;
  if (wanted.lifecycle === undefined && wanted.schema === undefined)
    throw invalid('lifecycle', 'at least lifecycle or schema must be provided for update');
  if (before.subject !== subject)
    throw invalid('subject', `subject of association cannot be changed from '${before.subject}' to '${subject}'`);
  if ((wanted.frozen ?? frozen) !== frozen)
    throw invalid('frozen', 'frozen attribute of association cannot be changed');
  if (frozen) throw errors.associationFrozen(before);
  return { ...wanted, subject, lifecycle, value };
}

/** Throws RegistryError unless the subject has a schema, and either one STRONG association or only WEAK ones. */
function checkOthers(state: RegistryState, { subject, schema, lifecycle }: Planned, before?: Association): void {
  if (schema === undefined && state.latest(subject) === undefined) throw errors.noActiveVersion(subject);
  const others = state.associations.filter((each) => each.subject === subject && each.guid !== before?.guid);
  if (lifecycle === 'STRONG' && others.length > 0) throw errors.associationExists(subject);
  if (others.some((each) => each.lifecycle === 'STRONG'))
    throw new RegistryError(40905, `A strong association already exists for subject '${subject}'`);
}

/**
 * The associations of a resource that are to be removed.
 * @param isForced whether frozen ones are removed too
 */
export function removable(
  state: RegistryState,
  resourceId: string,
  filter: AssociationFilter,
  isForced: boolean,
): readonly Association[] {
  const found = state.associations.filter((each) => each.resourceId === resourceId && matchesFilter(each, filter));
  for (const association of found) {
    checkChangeable(state, association.subject);
    if (association.frozen && !isForced) throw errors.associationFrozen(association);
  }
  return found;
}

export const associationRecord = (value: Association): RegistryRecord => ({ type: 'ASSOC', key: value, value });
export const associationTombstone = (key: Association): RegistryRecord => ({ type: 'ASSOC', key, value: null });

function checkChangeable(state: RegistryState, subject: string): void {
  if (!modeInScope(state, subject).startsWith('READONLY')) return;
  const { context, name } = parseSubject(canonicalSubject(subject));
  throw errors.notPermitted(`Subject ${name} in context ${context} is in read-only mode`);
}
