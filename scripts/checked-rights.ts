/** Finds out which rights the guard of an API checks, by passing a sample request and response through it. */
import { silentLogger, systemClock } from '../src/base/index.ts';
import { ANONYMOUS, ConfigResourceType, type MetadataImage } from '../src/metadata/index.ts';
import type { Authorizer } from '../src/security/authorization/index.ts';
import { authorized, UNGUARDED } from '../src/server/rights/index.ts';
import type { RequestContext, Route } from '../src/server/route.ts';
import type { Field, Shape } from '../src/wire/index.ts';

/** One of each element. */
function sample(shape: Shape, version: number): Record<string, unknown> {
  const valueOf = ({ spec }: Field): unknown => {
    const exists = spec.since <= version && version <= spec.until;
    if (spec.element !== undefined) return exists ? [valueOf(spec.element)] : [];
    if (spec.shape !== undefined) return sample(spec.shape, version);
    return spec.kind === 'string' ? 'a' : spec.kind === 'records' ? null : spec.default;
  };
  return Object.fromEntries(
    Object.entries(shape).map(([name, field]) => [
      name,
      name === 'resourceType' ? ConfigResourceType.topic : valueOf(field),
    ]),
  );
}

const anyTopic = { byId: () => ({ name: 'a' }), byName: () => ({ name: 'a' }), partition: () => undefined };

/** Rights that the handler checks after the guard, because a session keeps its partitions. */
const OF_HANDLERS: Readonly<Record<string, string>> = {
  ShareFetch: 'Read on Topic',
  ShareAcknowledge: 'Read on Topic',
};

export function checkedRights(route: Route): string {
  const checked = new Set<string>();
  const decide = (_client: unknown, operation: string, resource: string): { isAllowed: boolean } => {
    checked.add(`${operation} on ${resource}`);
    // A right on the cluster often replaces the rights on single resources.
    return { isAllowed: resource !== 'Cluster' };
  };
  const [guarded] = authorized(
    [{ ...route, preparation: () => undefined, handle: (_, { version }) => sample(route.response.shape, version) }],
    {
      authorizer: { decide } as unknown as Authorizer,
      image: () => ({ topics: anyTopic }) as unknown as MetadataImage,
      createsMissing: () => true,
      deletesTopics: () => true,
      clock: systemClock,
      logger: silentLogger,
      logsAllowed: () => false,
    },
  );
  for (const version of route.versions) {
    const context = { version, connection: { principal: ANONYMOUS, clientAddress: '' } } as RequestContext;
    guarded?.handle(undefined, context, guarded.preparation(sample(route.request.shape, version), context));
  }
  return UNGUARDED.get(route.name) ?? ([...checked].concat(OF_HANDLERS[route.name] ?? []).join(', ') || 'none');
}
