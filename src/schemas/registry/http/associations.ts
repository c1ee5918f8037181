/** Associations of topics with subjects. */
import type { Context, Hono } from 'hono';
import { checkResource, type AssociationResult } from '../association-changes.ts';
import { ownSubject, TOPIC, type AssociationRequest, type Resource } from '../association-request.ts';
import { authorizeAssociation, authorizeRemoval } from '../association-rights.ts';
import { isOfResource, matchesFilter, type AssociationFilter, type AssociationOptions } from '../associations.ts';
import type { Association } from '../records.ts';
import type { SchemaRegistry } from '../registry.ts';
import { RegistryError } from '../registry-error.ts';
import type { StoredAssociation } from '../state.ts';
import { contextPrefix, DEFAULT_CONTEXT } from '../subject.ts';
import {
  associationRequest,
  batchedChanges,
  batchedQueries,
  type BatchedChange,
  type BatchedQuery,
} from './association-body.ts';
import { PARTLY_FAILED } from './audit.ts';
import { bodyOf, reply } from './exchange.ts';
import { contextOf, flag, namesQuery, page, subjectOf } from './parameters.ts';
import type { Rights } from './rights.ts';
import { foundBody, versionBody } from './schema-body.ts';

const MULTI_STATUS = 207;

/** Error codes that the result of a batch contains unchanged. Most other errors get the code 500. */
const CODES_IN_BATCH: readonly number[] = [40301, 40901, 40903, 40904, 40905, 40907, 40908, 42209, 42212];

/**
 * Refuses a request as a whole, before it is forwarded. Each operation is authorized again when it runs, because an earlier one or
 * another request can change the subject that it affects.
 */
export function guardAssociations(api: Hono, registry: SchemaRegistry, rights: Rights): void {
  if (rights.areUnlimited) return;
  const demand = async (context: Context, request: AssociationRequest): Promise<void> =>
    authorizeAssociation(await registry.state(), request, optionsOf(context, rights));
  const demandRemoval = async (context: Context, id: string, cascades: boolean): Promise<void> =>
    authorizeRemoval(await registry.state(), id, { cascades, ...optionsOf(context, rights) });
  api.post('/associations', async (context, next) => {
    await demand(context, await requestOf(context, undefined));
    return next();
  });
  api.post('/associations:batchMutate', async (context, next) => {
    for (const change of batchedChanges(await bodyOf(context))) {
      const { resource, operations } = validated(change, flag(context, 'dryRun')) ?? { operations: [] };
      for (const operation of operations)
        if (operation.kind === 'associate') await demand(context, operation.request);
        else if (resource) await demandRemoval(context, resource.resourceId, operation.cascades);
    }
    return next();
  });
  api.put('/associations/resources/:id', async (context, next) => {
    await demand(context, await requestOf(context, context.req.param('id')));
    return next();
  });
  api.delete('/associations/resources/:id', async (context, next) => {
    await demandRemoval(context, context.req.param('id'), flag(context, 'cascadeLifecycle'));
    return next();
  });
}

/** Undefined for an invalid request, which changes nothing and therefore requires no rights. */
function validated(change: BatchedChange, dryRun: boolean): ReturnType<BatchedChange> | undefined {
  try {
    return change(dryRun);
  } catch (error) {
    if (error instanceof RegistryError) return undefined;
    throw error;
  }
}

export function associationRoutes(api: Hono, registry: SchemaRegistry, rights: Rights): void {
  const list = async (context: Context, isWanted: (association: Association) => boolean): Promise<Response> => {
    const { associations } = await registry.state();
    const filter = filterOf(context);
    const found = associations.filter(
      (each) => isWanted(each) && matchesFilter(each, filter) && isShown(context, rights, each),
    );
    return reply(context, page(context, found).map(associationBody));
  };
  api.get('/associations/resources/:namespace/:name', (context) => {
    const { namespace, name } = context.req.param();
    return list(context, (each) => isOfResource(each, namespace, name));
  });
  api.get('/associations/resources/:id', (context) =>
    list(context, ({ resourceId }) => resourceId === context.req.param('id')),
  );
  api.get('/associations/subjects/:subject', (context) => {
    const wanted = subjectOf(context);
    return list(context, ({ subject }) => subject === wanted);
  });
  const associate = async (context: Context, id: string | undefined): Promise<Response> => {
    const request = await requestOf(context, id);
    const options = { isCreate: id === undefined, ...optionsOf(context, rights) };
    return reply(context, resultBody(await registry.associations.associate(request, options)));
  };
  api.post('/associations', (context) => associate(context, undefined));
  api.put('/associations/resources/:id', (context) => associate(context, context.req.param('id')));
  api.delete('/associations/resources/:id', async (context) => {
    const { resourceType, associationTypes } = filterOf(context);
    const options = { cascades: flag(context, 'cascadeLifecycle'), ...optionsOf(context, rights) };
    await registry.associations.dissociate(context.req.param('id'), { resourceType, associationTypes }, options);
    return context.body(null, 204);
  });
  batchRoutes(api, registry, rights);
}

function batchRoutes(api: Hono, registry: SchemaRegistry, rights: Rights): void {
  api.post('/associations:batchGet', async (context) => {
    const state = await registry.state();
    const results = batchedQueries(await bodyOf(context)).map((query) =>
      inBatch('getting associations', () => {
        const { resource, associations } = findAssociations(state.associations, query, (each) =>
          isShown(context, rights, each),
        );
        const isWithSchema = ({ subject }: Association): boolean =>
          flag(context, 'includeSchemas') && rights.shows(context, subject);
        return resourceBody(resource, associations, (each) => {
          const version = isWithSchema(each) ? state.latest(each.subject) : undefined;
          return version && versionBody(version);
        });
      }),
    );
    return reply(context, { results: await Promise.all(results) }, MULTI_STATUS);
  });
  api.post('/associations:batchMutate', async (context: Context) => {
    const options = optionsOf(context, rights);
    const results: object[] = [];
    // Carried out in sequence, because a request may depend on the changes of an earlier one.
    for (const change of batchedChanges(await bodyOf(context)))
      results.push(
        await inBatch('creating association', async () => {
          const { resource, operations } = change(options.dryRun);
          const result = await registry.associations.carryOut(resource, operations, options);
          return resultBody({
            ...result,
            associations: result.associations.filter((each) => isShown(context, rights, each)),
          });
        }),
      );
    context.set(
      PARTLY_FAILED,
      results.some((each) => 'error' in each),
    );
    return reply(context, { results }, MULTI_STATUS);
  });
}

/** A failed request does not fail the others. */
async function inBatch(what: string, run: () => object | Promise<object>): Promise<object> {
  try {
    return { result: await run() };
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error;
    const { code, message } = error;
    if (CODES_IN_BATCH.includes(code)) return { error: { error_code: code, message } };
    if (code === 42201) return { error: { error_code: 42212, message } };
    return { error: { error_code: 500, message: `Error while ${what}: ${message}` } };
  }
}

function findAssociations(
  all: readonly StoredAssociation[],
  { filter, resourceName, resourceNamespace, resourceId }: BatchedQuery,
  isVisible: (association: Association) => boolean,
): { readonly resource: Partial<Resource>; readonly associations: readonly StoredAssociation[] } {
  const invalid = (property: string, detail: string): RegistryError =>
    new RegistryError(500, `property: ${property}; detail: ${detail}`);
  if (!resourceId && !resourceName) throw invalid('resourceId', 'either resourceId or resourceName must be specified');
  if (resourceName && !resourceNamespace)
    throw invalid('resourceNamespace', 'resourceNamespace is required when resourceName is specified');
  const associations = all.filter(
    (each) =>
      matchesFilter(each, filter) &&
      (resourceId ? each.resourceId === resourceId : isOfResource(each, resourceNamespace ?? '', resourceName ?? '')) &&
      isVisible(each),
  );
  const [first] = associations;
  const resource = {
    ...named('resourceName', resourceName ?? first?.resourceName),
    ...named('resourceNamespace', resourceNamespace ?? first?.resourceNamespace),
    ...named('resourceId', resourceId ?? first?.resourceId),
    ...named('resourceType', filter.resourceType),
  };
  if (first !== undefined) checkResource({ ...first, ...resource }, associations);
  return { resource, associations };
}

const named = <K extends keyof Resource>(name: K, value: string | undefined): Partial<Record<K, string>> =>
  value ? ({ [name]: value } as Partial<Record<K, string>>) : {};

const requestOf = async (context: Context, id: string | undefined): Promise<AssociationRequest> =>
  associationRequest(await bodyOf(context), id, { isCreate: id === undefined, dryRun: flag(context, 'dryRun') });

function optionsOf(context: Context, rights: Rights): Omit<AssociationOptions, 'isCreate'> {
  const within = context.req.query('context') ?? context.req.param('in') ?? DEFAULT_CONTEXT;
  return {
    dryRun: flag(context, 'dryRun'),
    context: contextPrefix(contextOf(within)),
    demand: (right, subject, isInRequest = false) =>
      rights.demand(context, right, subject, isInRequest || rights.shows(context, subject) ? subject : null),
  };
}

const filterOf = (context: Context): AssociationFilter => ({
  resourceType: context.req.query('resourceType') || TOPIC,
  associationTypes: context.req.queries('associationType') ?? [],
  lifecycle: namesQuery(context, 'lifecycle', ['STRONG', 'WEAK'])[0],
});

const isShown = (context: Context, rights: Rights, association: Association): boolean =>
  rights.shows(context, ownSubject(association, association.associationType));

export const associationBody = (association: StoredAssociation): object => {
  const { subject, guid, resourceName, resourceNamespace, resourceId, resourceType, ...rest } = association;
  const { associationType, lifecycle, frozen, createdMs, updatedMs } = rest;
  return {
    ...{ subject, guid, resourceName, resourceNamespace, resourceId, resourceType },
    ...{ associationType, lifecycle, frozen, createTs: createdMs, updateTs: updatedMs },
  };
};

const resultBody = ({ resource, associations, schemas }: AssociationResult): object =>
  resourceBody(resource, associations, ({ associationType }) => {
    const schema = schemas.get(associationType);
    return schema && foundBody(schema);
  });

const resourceBody = (
  { resourceName, resourceNamespace, resourceId, resourceType }: Partial<Resource>,
  associations: readonly Association[],
  schemaOf: (association: Association) => object | undefined,
): object => ({
  ...(resourceName && { resourceName }),
  ...(resourceNamespace && { resourceNamespace }),
  ...(resourceId && { resourceId }),
  ...(resourceType && { resourceType }),
  ...(associations.length > 0 && {
    associations: associations.map((association) => {
      const { subject, associationType, lifecycle, frozen } = association;
      const schema = schemaOf(association);
      return { subject, associationType, lifecycle, frozen, ...(schema && { schema }) };
    }),
  }),
});
