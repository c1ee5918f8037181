/** Schemas by id, by guid and in lists. */
import type { Context, Hono } from 'hono';
import { mapInSlices, type Clock } from '../../../base/index.ts';
import { matchesFilter } from '../associations.ts';
import type { SchemaRegistry } from '../registry.ts';
import { SCHEMA_TYPE_NAMES } from '../schemas/schema-type.ts';
import type { RegistryState, StoredAssociation, Version } from '../state.ts';
import { parseSubject, subjectInContextOf } from '../subject.ts';
import { associationBody } from './associations.ts';
import { reply, replyList, text } from './exchange.ts';
import { filterOf, flag, formatOf, idOf, namesQuery, page, prefixOf, subjectQuery } from './parameters.ts';
import type { Rights } from './rights.ts';
import { inFormat, inRelease, schemaBody, tagsFor, versionBody } from './schema-body.ts';

export function schemaRoutes(api: Hono, registry: SchemaRegistry, rights: Rights, clock: Clock): void {
  api.get('/schemas/types', (context) => reply(context, SCHEMA_TYPE_NAMES));
  api.get('/schemas', async (context) => {
    const prefix = prefixOf(context, '');
    const all = await registry.subjects(prefix, { deleted: true, deletedOnly: false }, clock);
    const state = await registry.state();
    const isShown = (subject: string): boolean => rights.shows(context, subject);
    const aliases = flag(context, 'aliases')
      ? aliasesOf(state, (await registry.configured(prefix)).filter(isShown))
      : new Map<string, string[]>();
    const names = aliases.size === 0 ? all : [...new Set([...all, ...aliases.keys()])].sort();
    const filter = filterOf(context);
    const ruleType = context.req.query('ruleType') || undefined;
    const isLatestOnly = flag(context, 'latestOnly');
    const associationsOf = associationFilter(context, state);
    const selected: { version: Version; associations: readonly StoredAssociation[] }[] = [];
    await mapInSlices(clock, names, (subject) => {
      const associations = isShown(subject) ? associationsOf(subject) : undefined;
      if (associations === undefined) return;
      const found = state.versions(subject).filter(({ isDeleted }) => !isDeleted || filter.deleted);
      for (const version of isLatestOnly ? found.slice(-1) : found)
        if (ruleType === undefined || hasRuleOfType(version, ruleType)) selected.push({ version, associations });
    });
    return replyList(
      context,
      page(context, selected),
      ({ version, associations }) => ({
        ...inRelease(context, versionBody(version)),
        ...(aliases.has(version.subject) && { aliases: aliases.get(version.subject) }),
        ...(associations.length > 0 && { associations: associations.map(associationBody) }),
      }),
      clock,
    );
  });
  /** A version that the client may read. Throws RegistryError if there is none. */
  const byId = async (context: Context): Promise<Version> => {
    const [id, subject] = [idOf(context), subjectQuery(context)];
    const version = await registry.byId(id, subject);
    if (rights.shows(context, version.subject)) return version;
    return rights.readable(context, await registry.versionsWithId(id, subject, true));
  };
  const versionsWithId = async (context: Context): Promise<readonly Version[]> => {
    const versions = await registry.versionsWithId(idOf(context), subjectQuery(context), flag(context, 'deleted'));
    return versions.filter(({ subject }) => rights.shows(context, subject));
  };
  api.get('/schemas/ids/:id', async (context) => {
    const version = await byId(context);
    const { context: within } = parseSubject(version.subject);
    const maxId = flag(context, 'fetchMaxId') ? { maxId: (await registry.state()).highestId(within) } : {};
    const tags = await tagsFor(context, registry, version);
    return reply(context, {
      subject: version.subject,
      version: version.version,
      ...inRelease(context, schemaBody(await inFormat(context, registry, version), { tags, maxId })),
    });
  });
  api.get('/schemas/ids/:id/schema', async (context) =>
    text(context, await registry.formatted(await byId(context), formatOf(context))),
  );
  api.get('/schemas/ids/:id/subjects', async (context) => {
    const subjects = (await versionsWithId(context)).map(({ subject }) => subject);
    return reply(context, page(context, subjects));
  });
  api.get('/schemas/ids/:id/versions', async (context) => {
    const versions = (await versionsWithId(context)).map(({ subject, version }) => ({ subject, version }));
    return reply(context, page(context, versions));
  });
  api.get('/schemas/guids/:guid', async (context) => {
    const version = rights.readable(context, await registry.byGuid(context.req.param('guid')));
    return reply(context, schemaBody(await inFormat(context, registry, version)));
  });
  api.get('/schemas/guids/:guid/ids', async (context) => {
    const state = await registry.state();
    const ids = state.contexts.flatMap((each) => {
      const id = state.idOf(each, context.req.param('guid').toLowerCase());
      return id === undefined ? [] : [{ context: each, id }];
    });
    return reply(context, ids);
  });
}

/** The aliases among these subjects, by the subject that they stand for. */
function aliasesOf(state: RegistryState, configured: readonly string[]): Map<string, string[]> {
  const aliases = new Map<string, string[]>();
  for (const subject of configured) {
    const alias = state.config(subject)?.alias;
    if (!alias) continue;
    const target = subjectInContextOf(subject, alias);
    aliases.set(target, [...(aliases.get(target) ?? []), subject]);
  }
  return aliases;
}

/**
 * Returns the associations of a subject that match the query parameters, or undefined if the subject is left out of the list. The
 * lifecycle NONE selects subjects without associations.
 */
function associationFilter(
  context: Context,
  state: RegistryState,
): (subject: string) => readonly StoredAssociation[] | undefined {
  const resourceType = context.req.query('resourceType');
  const associationTypes = context.req.queries('associationType') ?? [];
  const lifecycles = namesQuery(context, 'lifecycle', ['NONE', 'STRONG', 'WEAK']);
  if (resourceType === undefined && associationTypes.length === 0 && lifecycles.length === 0) return () => [];
  const associations = state.associations.filter((each) => matchesFilter(each, { resourceType, associationTypes }));
  return (subject) => {
    const own = associations.filter((each) => each.subject === subject);
    if (own.length === 0) return lifecycles.includes('NONE') ? [] : undefined;
    const found = lifecycles.length === 0 ? own : own.filter(({ lifecycle }) => lifecycles.includes(lifecycle));
    return found.length === 0 ? undefined : found;
  };
}

const hasRuleOfType = ({ ruleSet }: Version, type: string): boolean =>
  [...(ruleSet?.migrationRules ?? []), ...(ruleSet?.domainRules ?? []), ...(ruleSet?.encodingRules ?? [])].some(
    (rule) => rule.type === type,
  );
