/** Requests to associate topics with subjects: validation and defaults. */
import type { AssociationKey, Lifecycle } from './records.ts';
import type { SchemaRequest } from './registration.ts';
import { errors } from './registry-error.ts';

/** The only supported resource type. */
export const TOPIC = 'topic';

/** A topic, as clients identify it. */
export interface Resource {
  readonly resourceName: string;
  readonly resourceNamespace: string;
  readonly resourceId: string;
  readonly resourceType: string;
}

export interface WantedAssociation {
  readonly subject: string | undefined;
  readonly associationType: AssociationKey['associationType'];
  readonly lifecycle: Lifecycle | undefined;
  readonly frozen: boolean | undefined;
  /** The schema to register in the subject. An association with a schema is always STRONG. */
  readonly schema: SchemaRequest | undefined;
  readonly normalize: boolean;
}

export interface AssociationRequest extends Resource {
  readonly associations: readonly WantedAssociation[];
}

/** The fields of T as a request body may contain them, before validation. */
export type Unvalidated<T> = { readonly [K in keyof T]?: T[K] | string | null | undefined };
export type GivenResource = Unvalidated<Resource>;

const MAX_NAME_LENGTH = 256;

/** @param needsId false for a dry run, which may precede the creation of the topic */
export function validResource(given: GivenResource, needsId: boolean): Resource {
  const resourceName = validName(given.resourceName, 'resourceName');
  const resourceNamespace = validName(given.resourceNamespace, 'resourceNamespace');
  if (needsId && !given.resourceId) throw errors.invalidAssociation('resourceId', 'cannot be null or empty');
  if (given.resourceType && given.resourceType !== TOPIC)
    throw errors.invalidAssociation('resourceType', `must be '${TOPIC}'`);
  return { resourceName, resourceNamespace, resourceId: given.resourceId ?? '', resourceType: TOPIC };
}

function validName(name: string | null | undefined, property: string): string {
  if (!name) throw errors.invalidAssociation(property, 'cannot be null or empty');
  if (name.length > MAX_NAME_LENGTH)
    throw errors.invalidAssociation(property, `exceeds max length of ${MAX_NAME_LENGTH}`);
  const illegal = /[^\p{L}\p{Nd}_-]/u.exec(name)?.[0];
  if (illegal !== undefined) throw errors.invalidAssociation(property, `illegal character '${illegal}'`);
  return name;
}

export function validType(type: string | null | undefined): AssociationKey['associationType'] {
  const given = type || 'value';
  if (given === 'key' || given === 'value') return given;
  throw errors.invalidAssociation('associationType', "must be either 'key' or 'value'");
}

/** The subject named after the keys or values of a topic, in the context named after the resource namespace. */
export const ownSubject = (
  { resourceName, resourceNamespace }: Pick<Resource, 'resourceName' | 'resourceNamespace'>,
  type: string,
): string => `:.${resourceNamespace}:${resourceName}-${type}`;

/** @param isCreate whether the association must be new; otherwise, defaults depend on the existing one and are added later */
export function validAssociation(
  resource: Resource,
  given: Omit<WantedAssociation, 'associationType'> & { readonly associationType: string | null | undefined },
  isCreate: boolean,
): WantedAssociation {
  if (given.subject !== undefined && !/^[^\p{Cc}]+$/u.test(given.subject))
    throw errors.invalidAssociation('subject', 'must not be empty');
  const completed = isCreate ? withDefaults(given, true) : given;
  const wanted = { ...completed, associationType: validType(given.associationType) };
  checkWeak(wanted);
  if (!isCreate) return wanted;
  const own = ownSubject(resource, wanted.associationType);
  const subject = wanted.subject ?? (wanted.lifecycle === 'WEAK' ? undefined : own);
  if (subject === undefined) throw errors.invalidAssociation('subject', 'must be provided for WEAK associations');
  checkSubject(subject, own, wanted);
  return { ...wanted, subject };
}

/** Adds the default lifecycle and `frozen`. An association with a schema is STRONG, and frozen if the request must create it. */
export function withDefaults<T extends Omit<WantedAssociation, 'associationType'>>(wanted: T, isCreate: boolean): T {
  if (wanted.schema === undefined) {
    const completed = { ...wanted, frozen: wanted.frozen ?? false, lifecycle: wanted.lifecycle ?? 'WEAK' };
    checkWeak(completed);
    return completed;
  }
  checkWeak(wanted);
  if (wanted.frozen !== undefined && wanted.frozen !== isCreate)
    throw errors.invalidAssociation(
      'frozen',
      isCreate
        ? 'cannot be false when schema is provided for create'
        : 'cannot be true when creating via upsert; use create instead',
    );
  return { ...wanted, frozen: isCreate, lifecycle: 'STRONG' };
}

function checkWeak({ lifecycle, schema, frozen }: Pick<WantedAssociation, 'lifecycle' | 'schema' | 'frozen'>): void {
  if (lifecycle !== 'WEAK') return;
  if (schema !== undefined) throw errors.invalidAssociation('lifecycle', 'cannot be WEAK when schema is provided');
  if (frozen === true) throw errors.invalidAssociation('frozen', 'association with lifecycle of WEAK cannot be frozen');
}

/** A WEAK association cannot use the subject that is named after its topic; a frozen one must use it. */
export function checkSubject(
  subject: string,
  own: string,
  { lifecycle, frozen }: { readonly lifecycle?: Lifecycle | undefined; readonly frozen?: boolean | undefined },
): void {
  if (lifecycle === 'WEAK' && subject === own)
    throw errors.invalidAssociation('subject', `WEAK associations cannot use subject '${own}'`);
  if (frozen === true && subject !== own)
    throw errors.invalidAssociation('subject', `frozen associations must use subject '${own}'`);
}
