/** Carries out changes of associations, with the schemas that are registered and deleted together with them. */
import { authorizeRemoval, type Demand } from './association-rights.ts';
import {
  associationRecord,
  associationTombstone,
  planAssociations,
  removable,
  type AssociationFilter,
  type AssociationOptions,
} from './associations.ts';
import type { AssociationRequest, Resource } from './association-request.ts';
import { deleteSubject, modeInScope } from './changes.ts';
import type { Association } from './records.ts';
import { registerNew, type Registered, type RegistrationContext } from './registration.ts';
import { errors, RegistryError } from './registry-error.ts';
import type { RegistryState } from './state.ts';
import type { RegistryStore, StoreChange } from './store.ts';

export type AssociationOperation =
  | { readonly kind: 'associate'; readonly request: AssociationRequest; readonly isCreate: boolean }
  | { readonly kind: 'dissociate'; readonly associationType: string; readonly cascades: boolean };

/** Associations of one resource, and the schemas that were registered with them, by association type. */
export interface AssociationResult {
  readonly resource: Resource;
  readonly associations: readonly Association[];
  readonly schemas: ReadonlyMap<string, Registered>;
}

export interface RemovalOptions {
  /** Whether frozen associations, and the subjects of STRONG ones, are deleted too. */
  readonly cascades: boolean;
  readonly dryRun: boolean;
  readonly demand: Demand;
}

export class AssociationChanges {
  readonly #store: RegistryStore;
  readonly #scopeOf: (subject: string, state: RegistryState) => RegistrationContext;
  readonly #newGuid: () => string;

  constructor(
    store: RegistryStore,
    scopeOf: (subject: string, state: RegistryState) => RegistrationContext,
    newGuid: () => string,
  ) {
    this.#store = store;
    this.#scopeOf = scopeOf;
    this.#newGuid = newGuid;
  }

  associate(request: AssociationRequest, options: AssociationOptions): Promise<AssociationResult> {
    return this.#store.steps((step) => this.#associate(step, request, options));
  }

  /** Throws RegistryError 40410 if the resource has none of these associations. */
  dissociate(resourceId: string, filter: AssociationFilter, options: RemovalOptions): Promise<void> {
    return this.#store.steps(async (step) => {
      const count = await this.#dissociate(step, resourceId, filter, options);
      if (count === 0) throw errors.associationNotFound(resourceId);
    });
  }

  /** Carries out several operations on one resource. If one fails, the earlier ones stay in effect. */
  carryOut(
    resource: Resource,
    operations: readonly AssociationOperation[],
    options: Omit<AssociationOptions, 'isCreate'>,
  ): Promise<AssociationResult> {
    const { resourceId, resourceType } = resource;
    return this.#store.steps(async (step) => {
      const schemas = new Map<string, Registered>();
      for (const operation of operations) {
        if (operation.kind === 'associate') {
          const { isCreate, request } = operation;
          const done = await this.#associate(step, request, { isCreate, ...options });
          for (const [type, schema] of done.schemas) schemas.set(type, schema);
        } else {
          const filter = { resourceType, associationTypes: [operation.associationType] };
          await this.#dissociate(step, resourceId, filter, { cascades: operation.cascades, ...options });
        }
      }
      const found = await step((state) => ({
        records: [],
        result: state.associations.filter(
          (each) => each.resourceId === resourceId && each.resourceType === resourceType,
        ),
      }));
      const associations = options.dryRun ? [] : found;
      checkResource(resource, associations);
      return { resource, associations, schemas };
    });
  }

  async #associate(
    step: StoreChange,
    request: AssociationRequest,
    options: AssociationOptions,
  ): Promise<AssociationResult> {
    const { associations: _associations, ...resource } = request;
    const planned = await step(async (state) => ({
      records: [],
      result: await planAssociations(
        state,
        request,
        options,
        (subject) => this.#scopeOf(subject, state),
        this.#newGuid,
      ),
    }));
    const schemas = new Map<string, Registered>();
    if (options.dryRun) return { resource, associations: [], schemas };
    for (const { subject, associationType, schema, normalize } of planned) {
      if (schema === undefined) continue;
      const registered = await step(async (state) => {
        const scope = this.#scopeOf(subject, state);
        return scope.mode === 'IMPORT'
          ? { records: [], result: undefined }
          : registerNew(subject, schema, { normalize, force: false }, scope);
      });
      if (registered !== undefined) schemas.set(associationType, registered);
    }
    const associations = planned.flatMap(({ value }) => value ?? []);
    await step(() => ({ records: associations.map(associationRecord), result: undefined }));
    return { resource, associations, schemas };
  }

  /** Returns the number of associations found. */
  async #dissociate(
    step: StoreChange,
    resourceId: string,
    filter: AssociationFilter,
    { cascades, dryRun, demand }: RemovalOptions,
  ): Promise<number> {
    const found = await step((state) => {
      authorizeRemoval(state, resourceId, { cascades, demand });
      return { records: [], result: removable(state, resourceId, filter, cascades) };
    });
    if (dryRun) return found.length;
    for (const association of found) {
      await step(() => ({ records: [associationTombstone(association)], result: undefined }));
      const { subject, lifecycle } = association;
      if (!cascades || lifecycle !== 'STRONG') continue;
      for (const isPermanent of [false, true])
        await step<unknown>((state) =>
          modeInScope(state, subject) === 'IMPORT'
            ? { records: [], result: undefined }
            : deleteSubject(state, subject, isPermanent),
        );
    }
    return found.length;
  }
}

/** Throws RegistryError if an association has another resource name or namespace. */
export function checkResource(resource: Resource, associations: readonly Association[]): void {
  const isOther = (each: Association): boolean =>
    each.resourceName !== resource.resourceName || each.resourceNamespace !== resource.resourceNamespace;
  if (associations.some(isOther))
    throw new RegistryError(
      500,
      'All associations must have the same resourceName, resourceNamespace, resourceId, and resourceType.',
    );
}
