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
  return route(DescribeClientQuotas, { versions: [0, 1] }, ({ components, strict }) => {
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
    if (entityType === '') return invalid('Invalid empty entity type.');
    if (seen.has(entityType)) return invalid(`Entity type ${entityType} cannot appear more than once in the filter.`);
    if (!entityTypes.includes(entityType)) {
      const errorMessage = `Unsupported entity type ${entityType}`;
      return { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage };
    }
    seen.add(entityType);
    switch (matchType) {
      case MatchType.exact:
        if (match === null) return invalid('Request specified MATCH_TYPE_EXACT, but set match string to null.');
        break;
      case MatchType.default:
      case MatchType.any:
        if (match !== null)
          return invalid(
            `Request specified MATCH_TYPE_${matchType === MatchType.any ? 'SPECIFIED' : 'DEFAULT'}, but also specified a match string.`,
          );
        break;
      default:
        return invalid(`Unknown match type ${matchType}`);
    }
  }
  return seen.has('ip') && seen.size > 1
    ? invalid(
        'Invalid entity filter component combination. IP filter component should not be used with user or clientId filter component.',
      )
    : undefined;
}
