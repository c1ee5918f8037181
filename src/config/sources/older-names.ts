import type { Properties } from '../definitions/definition.ts';

const AUTHORIZER = 'authorizer.class.name';

/** The authorizers of Apache Kafka before 4.0, which kept the same ACLs in ZooKeeper. */
const OLDER_AUTHORIZERS = ['kafka.security.authorizer.AclAuthorizer', 'kafka.security.auth.SimpleAclAuthorizer'];

/** Replaces the class names of older releases by their successors. */
export function withCurrentNames(given: Properties): Map<string, string> {
  const current = new Map(given);
  if (OLDER_AUTHORIZERS.includes(given.get(AUTHORIZER)?.trim() ?? ''))
    current.set(AUTHORIZER, 'org.apache.kafka.metadata.authorizer.StandardAuthorizer');
  return current;
}
