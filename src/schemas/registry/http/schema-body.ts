/** The fields of schemas in responses, in the order of Confluent's registry. */
import type { Context } from 'hono';
import type { Reference } from '../records.ts';
import type { Registered } from '../registration.ts';
import type { SchemaRegistry } from '../registry.ts';
import type { Version } from '../state.ts';
import { subjectInContextOf } from '../subject.ts';
import { formatOf } from './parameters.ts';

/** Variable of Hono's context with the major number of the imitated release. */
export const RELEASE = 'release';

const isBefore8 = (context: Context): boolean => ((context.get(RELEASE) as number | undefined) ?? 8) < 8;

/** Releases before 8.0 have no `guid`, `ts` and `deleted`, and name no type for Avro. */
export function inRelease(context: Context, body: object): object {
  if (!isBefore8(context)) return body;
  const isNew = ([name, value]: [string, unknown]): boolean =>
    ['guid', 'ts', 'deleted'].includes(name) || (name === 'schemaType' && value === 'AVRO');
  return Object.fromEntries(Object.entries(body).filter((entry) => !isNew(entry)));
}

/** Releases before 8.0 answer with the id alone, unless the schema has metadata or rules. */
export const registrationBody = (context: Context, version: Registered): object =>
  isBefore8(context) && !version.metadata && !version.ruleSet
    ? { id: version.id }
    : inRelease(context, registeredBody(version));

const present = ({
  references,
  metadata,
  ruleSet,
}: Pick<Registered, 'references' | 'metadata' | 'ruleSet'>): object => ({
  ...(references.length > 0 && { references }),
  ...(metadata && { metadata }),
  ...(ruleSet && { ruleSet }),
});

/** The fields that all responses about a schema have. */
const contentOf = (version: Registered): object => ({
  guid: version.guid,
  schemaType: version.schemaType,
  ...present(version),
  schema: version.schema,
});

/** A version without the fields `ts` and `deleted`. */
export const foundBody = (version: Registered): object => ({
  subject: version.subject,
  version: version.version,
  id: version.id,
  ...contentOf(version),
});

/** @param tags an object with the field `schemaTags`; empty without the query parameter `findTags` */
export const versionBody = (version: Version, tags: object = {}): object =>
  Object.assign(foundBody(version), tags, stateOf(version));

export const registeredBody = (version: Registered): object => ({
  id: version.id,
  version: version.version,
  ...contentOf(version),
});

const stateOf = ({ timestampMs, isDeleted }: Version): object => ({ ts: timestampMs, deleted: isDeleted });

/** The response to a request by schema id or guid. */
export const schemaBody = (
  version: Version,
  { tags, maxId }: { readonly tags?: object; readonly maxId?: object } = {},
) => ({
  guid: version.guid,
  schemaType: version.schemaType,
  schema: version.schema,
  ...present(version),
  ...tags,
  ...maxId,
  ...stateOf(version),
});

/** The version in the requested format. With `referenceFormat=qualified`, references contain their context. */
export async function inFormat<T extends Registered>(
  context: Context,
  registry: SchemaRegistry,
  version: T,
): Promise<T> {
  const isQualified = context.req.query('referenceFormat') === 'qualified';
  const format = formatOf(context);
  if (!isQualified && format === '') return version;
  const qualified = ({ subject, ...reference }: Reference): Reference => ({
    ...{ name: reference.name, subject: subjectInContextOf(version.subject, subject), version: reference.version },
  });
  return {
    ...version,
    references: isQualified ? version.references.map(qualified) : version.references,
    schema: await registry.formatted(version, format),
  };
}

/** The field `schemaTags` with the tags in the query parameter `findTags`, all for `*`. An empty object if there are none. */
export async function tagsFor(context: Context, registry: SchemaRegistry, version: Version): Promise<object> {
  const wanted = context.req.queries('findTags') ?? [];
  if (wanted.length === 0) return {};
  const schemaTags = (await registry.tags(version))
    .filter(({ tags }) => wanted.includes('*') || tags.some((tag) => wanted.includes(tag)))
    .map(({ path, type, tags }) => ({ schemaEntity: { entityPath: path, entityType: type }, tags }));
  return schemaTags.length === 0 ? {} : { schemaTags };
}
