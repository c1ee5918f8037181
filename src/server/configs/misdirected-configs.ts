import { ConfigResourceType } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';

interface Resource {
  readonly resourceType: number;
  readonly resourceName: string;
}

interface Refusal {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

type Outcome = Refusal & Resource;

/** Refuses the configs of another broker, because a broker alters only its own (Kafka's ConfigAdminManager). */
export function refusalForOtherBroker({ resourceName }: Resource, nodeId: number): Refusal | undefined {
  if (/^[+-]?\d+$/.test(resourceName) && Number(resourceName) === nodeId) return undefined;
  const errorMessage = `Unexpected broker id, expected ${nodeId}, but received ${resourceName}`;
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
}

interface AlterationRules<R> {
  readonly nodeId: number;
  /** Returns the reason if this broker refuses a change of its own configs, or of the cluster-wide defaults. */
  readonly problemOf: (resource: R) => Promise<string | undefined>;
  /** Alters a resource that this broker handles itself, and returns the outcome; undefined for other resources. */
  readonly settle?: (resource: R) => Refusal | undefined;
}

/**
 * Sends changes of configs to the controller, except those that `settle` handles. Refuses the configs of another broker, and
 * changes that this broker cannot apply. The outcomes are in the order of the request.
 */
export async function alterOwn<R extends Resource>(
  resources: readonly R[],
  { nodeId, problemOf, settle }: AlterationRules<R>,
  alter: (resources: R[]) => Promise<{ readonly responses: readonly Outcome[] }>,
): Promise<{ responses: Outcome[] }> {
  const refusalOf = async (resource: R): Promise<Refusal | undefined> => {
    const errorMessage = await problemOf(resource);
    return errorMessage === undefined ? undefined : { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
  };
  const outcomeOf = async (resource: R): Promise<Refusal | undefined> => {
    if (resource.resourceType !== ConfigResourceType.broker) return settle?.(resource);
    if (resource.resourceName === '') return refusalOf(resource);
    return /^[+-]?\d+$/.test(resource.resourceName)
      ? (refusalForOtherBroker(resource, nodeId) ?? refusalOf(resource))
      : undefined;
  };
  const settled = new Map<R, Refusal>();
  for (const resource of resources) {
    const outcome = await outcomeOf(resource);
    if (outcome !== undefined) settled.set(resource, outcome);
  }
  const others = resources.filter((resource) => !settled.has(resource));
  const { responses } = others.length === 0 ? { responses: [] } : await alter(others);
  let answered = 0;
  return {
    responses: resources.flatMap((resource) => {
      const outcome = settled.get(resource);
      if (outcome === undefined) return responses[answered++] ?? [];
      const { resourceType, resourceName } = resource;
      return [{ ...outcome, resourceType, resourceName }];
    }),
  };
}
