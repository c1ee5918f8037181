import type { Logger } from '../../base/index.ts';
import { STANDARD_AUTHORIZER } from '../../security/authorization/index.ts';
import type { Contents } from '../../contents-format/index.ts';
import { gatherConfigs, type StartOptions } from '../../settings/index.ts';
import type { Properties } from '../../config/index.ts';

/** What the planner gets besides the options. */
export interface PlanInput {
  readonly logger: Logger;
  /** Empty for a broker in a test's own process, where the variables belong to the application. */
  readonly variables: NodeJS.ProcessEnv;
  /** Already read and checked. */
  readonly contents?: Contents[];
  /** Keys and a user in memory, instead of the folder of `secure`. */
  readonly security?: { readonly properties: Properties; readonly user: string } | undefined;
}

const AUTHORIZER = 'authorizer.class.name';

/** Turns on the authorizer for the ACLs of the contents. */
export function withImpliedOptions<T extends StartOptions>(
  options: T,
  { contents = [], variables, security }: PlanInput,
): T {
  if (contents.every(({ acls }) => acls === undefined)) return options;
  const { given } = gatherConfigs(options, variables);
  // One node cannot turn it on for a cluster of several starts. The loading of the contents then refuses the ACLs.
  const hasOtherNodes = given.has('controller.quorum.voters') || given.has('controller.quorum.bootstrap.servers');
  if (given.has(AUTHORIZER) || (hasOtherNodes && options.brokers === undefined)) return options;
  if (options.secure !== undefined) return { ...options, acls: true };
  const config = new Map(options.config).set(AUTHORIZER, STANDARD_AUTHORIZER);
  if (security !== undefined)
    config.set('super.users', [given.get('super.users') ?? [], `User:${security.user}`].flat().join(';'));
  return { ...options, config };
}
