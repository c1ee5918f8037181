/** Connections to a cluster and its schema registry with the rights of an HTTP client, for the console and the HTTP proxy. */
export { checkCredentials, registryOf, transportOf } from './connections.ts';
export { Refusal } from './refusal.ts';
export { takesSecrets, type Identity, type ServedCluster } from './target.ts';
