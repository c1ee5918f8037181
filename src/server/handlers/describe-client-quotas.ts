/**
 * DescribeClientQuotas v0-1: the quotas whose entity matches a filter (KIP-546); v1 is the first flexible version.
 *
 * A filter has entity types, each with an exact name, the default (null), or any name. `strict` leaves out entities that have
 * other types too. Mirrors Kafka's ClientQuotasImage.describe.
 */
import type { ClientQuota, MetadataImage, QuotaEntity } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { DescribeClientQuotas, type DescribeClientQuotasRequest } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

type Component = DescribeClientQuotasRequest['components'][number];

const MatchType = { exact: 0, default: 1, any: 2 } as const;
const entityTypes = ['user', 'client-id', 'ip'];

export function describeClientQuotas({ image }: { readonly image: () => MetadataImage }): Route {
  return route(DescribeClientQuotas, {}, ({ components, strict }) => {
    const refusal = filterProblem(components);
    if (refusal !== undefined) return { ...refusal, entries: null };
    const matching = [...image().clientQuotas].filter(
      ({ entity }) =>
        (!strict || entity.size === components.length) && components.every((component) => matches(component, entity)),
    );
    return { errorCode: ErrorCode.NONE, errorMessage: '', entries: matching.map(described) };
  });
}

function matches({ entityType, matchType, match }: Component, entity: QuotaEntity): boolean {
  const name = entity.get(entityType);
  return matchType === MatchType.any ? name !== undefined : name === match;
}

function described({ entity, values }: ClientQuota): {
  entity: { entityType: string; entityName: string | null }[];
  values: { key: string; value: number }[];
} {
  return {
    entity: [...entity].map(([entityType, entityName]) => ({ entityType, entityName })),
    values: [...values].map(([key, value]) => ({ key, value })),
  };
}

/** The error of the first invalid component. */
function filterProblem(
  components: readonly Component[],
): { readonly errorCode: number; readonly errorMessage: string } | undefined {
  const invalid = (errorMessage: string) => ({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage });
  const seen = new Set<string>();
  for (const { entityType, matchType, match } of components) {
    if (entityType === '') return invalid('an entity type is empty');
    if (seen.has(entityType)) return invalid(`entity type ${entityType} is named more than once`);
    if (!entityTypes.includes(entityType)) {
      const errorMessage = `there are no quotas for entities of type '${entityType}'`;
      return { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage };
    }
    seen.add(entityType);
    switch (matchType) {
      case MatchType.exact:
        if (match === null) return invalid(`an exact match of ${entityType} needs a name`);
        break;
      case MatchType.default:
      case MatchType.any:
        if (match !== null) return invalid(`only an exact match of ${entityType} may have a name`);
        break;
      default:
        return invalid(`there is no match type ${matchType}`);
    }
  }
  return seen.has('ip') && seen.size > 1 ? invalid('an ip cannot be combined with a user or client id') : undefined;
}
