import { registryConfigs } from '../../services/registry/index.ts';
import { STANDARD_AUTHORIZER } from '../../security/authorization/index.ts';
import type { Contents, TestSecurity } from '../api/index.ts';

/** Turns on the schema registry for schemas and the authorizer for ACLs, unless the configs already have them. */
export function addImpliedConfigs(
  given: Map<string, string>,
  all: readonly Contents[],
  security: TestSecurity | undefined,
): void {
  if (all.some(({ schemas }) => schemas !== undefined) && !given.has(registryConfigs.listener))
    given.set(registryConfigs.listener, '127.0.0.1:0');
  if (all.every(({ acls }) => acls === undefined) || given.has('authorizer.class.name')) return;
  given.set('authorizer.class.name', STANDARD_AUTHORIZER);
  if (security !== undefined)
    given.set('super.users', [given.get('super.users') ?? [], `User:${security.username}`].flat().join(';'));
}
