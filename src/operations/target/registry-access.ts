import { RegistryClient } from '../../schemas/serde/index.ts';
import type { ClusterAccess } from './target.ts';

export const NO_REGISTRY =
  'the broker has no schema registry; start it with schemaRegistry: true, or without --no-schema-registry';

export const hasRegistry = (target: ClusterAccess): boolean => target.schemaRegistry !== undefined;

/** A client that needs no connection and has all rights. Throws if there is no registry. */
export function registryOf({ schemaRegistry }: Pick<ClusterAccess, 'schemaRegistry'>): RegistryClient {
  if (schemaRegistry === undefined) throw new Error(NO_REGISTRY);
  return new RegistryClient((path, request) => schemaRegistry(new Request(`http://localhost${path}`, request)));
}
