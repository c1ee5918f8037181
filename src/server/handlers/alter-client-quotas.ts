/**
 * AlterClientQuotas v0-1: sets and removes quotas of users, client ids and addresses (KIP-546); v1 is the first flexible version.
 * The controller validates the request, except for the name of an `ip`: it must be an address or a host name that resolves.
 */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { inHashMapOrder } from '../../coordinator/index.ts';
import { type ControllerRequests, quotaEntityHash } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { AlterClientQuotas, type AlterClientQuotasRequest } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

type Entry = AlterClientQuotasRequest['entries'][number];

/** Longer than any host name. */
const MAX_HOST_CHARACTERS = 255;

export function alterClientQuotas({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(AlterClientQuotas, { versions: [0, 1] }, async ({ entries, validateOnly }) => {
    const unresolved = new Set<Entry>();
    for (const entry of entries) if (!(await addressIsKnown(entry))) unresolved.add(entry);
    const resolved = entries.filter((entry) => !unresolved.has(entry));
    const answer = await cluster.request('alterClientQuotas', { entries: resolved, validateOnly });
    const refused = [...unresolved].map(({ entity }) => ({
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: `${entity[0]?.entityName?.slice(0, MAX_HOST_CHARACTERS)} is not a valid IP or resolvable host.`,
      entity,
    }));
    // The results are in the order of Apache Kafka, which collects them in a HashMap.
    return { entries: inHashMapOrder([...answer.entries, ...refused], hashOf) };
  });
}

const hashOf = ({ entity }: { readonly entity: readonly Entry['entity'][number][] }): number =>
  quotaEntityHash(entity.map(({ entityType, entityName }) => [entityType, entityName]));

async function addressIsKnown({ entity }: Entry): Promise<boolean> {
  const host = entity.findLast(({ entityType }) => entityType === 'ip')?.entityName ?? '';
  // An empty name is the default, and the controller refuses an ip together with other entity types. Neither needs a look-up.
  if (host === '' || entity.length > 1 || isIP(host) !== 0) return true;
  if (host.length > MAX_HOST_CHARACTERS) return false;
  return await lookup(host).then(
    () => true,
    () => false,
  );
}
