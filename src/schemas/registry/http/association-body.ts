/** Reads the bodies of requests about associations. */
import type { AssociationOperation } from '../association-changes.ts';
import {
  TOPIC,
  validAssociation,
  validResource,
  validType,
  type AssociationRequest,
  type GivenResource,
  type Resource,
} from '../association-request.ts';
import type { AssociationFilter } from '../associations.ts';
import { errors } from '../registry-error.ts';
import { asObject, flagAt, listAt, malformed, nameAt, objectAt, textAt, textsAt, type Body } from './fields.ts';
import { schemaRequest } from './json-body.ts';

const LIFECYCLES = ['WEAK', 'STRONG'] as const;
const OPERATIONS = ['CREATE', 'UPSERT', 'DELETE'] as const;

export interface RequestKind {
  /** Whether an existing association of the topic is an error. */
  readonly isCreate: boolean;
  readonly dryRun: boolean;
}

/** @param id the resource id in the path, if there is one */
export function associationRequest(
  body: Body,
  id: string | undefined,
  { isCreate, dryRun }: RequestKind,
): AssociationRequest {
  const given = givenResource(body);
  if (id !== undefined && (given.resourceId ?? id) !== id)
    throw errors.invalidAssociation(
      'resourceId',
      'Resource ID in the path parameter does not match the resource ID in the request body',
    );
  const associations = listAt(body, 'associations', givenAssociation);
  const resource = validResource({ ...given, resourceId: given.resourceId ?? id }, !dryRun);
  if (!associations?.length) throw errors.invalidAssociation('associations', 'cannot be null or empty');
  return { ...resource, associations: associations.map((each) => validAssociation(resource, each, isCreate)) };
}

/** One request of a batch. It is validated when it is carried out, so that an invalid request does not fail the others. */
export type BatchedChange = (dryRun: boolean) => {
  readonly resource: Resource;
  readonly operations: readonly AssociationOperation[];
};

export const batchedChanges = (body: Body): readonly BatchedChange[] =>
  batchOf(body, (request) => {
    const given = givenResource(request);
    const operations = listAt(request, 'associations', (element) => {
      const operation = asObject(element);
      const kind = nameAt(operation, 'opType', OPERATIONS);
      return kind === 'DELETE'
        ? { kind, type: textAt(operation, 'associationType'), cascades: flagAt(operation, 'cascadeLifecycle') === true }
        : { kind: kind ?? missingType(), association: givenAssociation(operation) };
    });
    return (dryRun) => {
      const resource = validResource(given, !dryRun);
      if (!operations?.length) throw errors.invalidAssociation('associations', 'cannot be null or empty');
      const valid = operations.map((operation): AssociationOperation => {
        if (operation.kind === 'DELETE')
          return { kind: 'dissociate', associationType: validType(operation.type), cascades: operation.cascades };
        const isCreate = operation.kind === 'CREATE';
        const associations = [validAssociation(resource, operation.association, isCreate)];
        return { kind: 'associate', isCreate, request: { ...resource, associations } };
      });
      return { resource, operations: valid };
    };
  });

export interface BatchedQuery extends GivenResource {
  readonly filter: AssociationFilter;
}

export const batchedQueries = (body: Body): readonly BatchedQuery[] =>
  batchOf(body, (request) => ({
    ...givenResource(request),
    filter: {
      resourceType: textAt(request, 'resourceType') || TOPIC,
      associationTypes: textsAt(request, 'associationTypes') ?? [],
      lifecycle: nameAt(request, 'lifecycle', LIFECYCLES) ?? undefined,
    },
  }));

function batchOf<T>(body: Body, read: (request: Body) => T): readonly T[] {
  const requests = listAt(body, 'requests', (element) => read(asObject(element)));
  if (!requests?.length) throw errors.invalidAssociation('requests', 'cannot be null or empty');
  return requests;
}

const givenResource = (body: Body): GivenResource => ({
  resourceName: textAt(body, 'resourceName'),
  resourceNamespace: textAt(body, 'resourceNamespace'),
  resourceId: textAt(body, 'resourceId'),
  resourceType: textAt(body, 'resourceType'),
});

function givenAssociation(element: unknown) {
  const body = asObject(element);
  return {
    subject: textAt(body, 'subject') ?? undefined,
    associationType: textAt(body, 'associationType'),
    lifecycle: nameAt(body, 'lifecycle', LIFECYCLES) ?? undefined,
    frozen: flagAt(body, 'frozen') ?? undefined,
    schema:
      objectAt(body, 'schema', (schema) => ({
        ...schemaRequest(schema),
        tagsToAdd: [],
        tagsToRemove: [],
        keepsTags: false,
      })) ?? undefined,
    normalize: flagAt(body, 'normalize') ?? false,
  };
}

function missingType(): never {
  throw malformed("an association needs an opType: 'CREATE', 'UPSERT' or 'DELETE'");
}
