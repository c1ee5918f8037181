import { AclOperation, AclResource, ANONYMOUS, principalText, THIS_BROKER } from '../../metadata/index.ts';
import { constantName, type AuthorizableClient, type Authorizer } from '../../security/authorization/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { Note } from '../watch/watched-broker.ts';
import type { AuthorizerLog } from './authorizer-log.ts';

/** The name of the only resource of type Cluster. */
const CLUSTER = 'kafka-cluster';

/** The operations in the bit field of each kind of resource (KIP-430, AclEntry.supportedOperations). */
const OPERATIONS = {
  Topic: ['Read', 'Write', 'Create', 'Delete', 'Alter', 'Describe', 'DescribeConfigs', 'AlterConfigs'],
  Group: ['Read', 'Delete', 'Describe', 'DescribeConfigs', 'AlterConfigs'],
  Cluster: ['Create', 'Alter', 'Describe', 'ClusterAction', 'DescribeConfigs', 'AlterConfigs', 'IdempotentWrite'],
} as const satisfies Record<string, readonly AclOperation[]>;

/** The error for a denied resource, and the resource in a sentence and in a `Note`. */
const DENIALS: Partial<Record<AclResource, (name: string) => readonly [string, Note]>> = {
  Topic: (topic) => [`topic ${topic}`, { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, topic }],
  Group: (group) => [`group ${group}`, { errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED, group }],
  Cluster: () => ['cluster', { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED }],
  TransactionalId: (transactionalId) => [
    `transactional id ${transactionalId}`,
    { errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, transactionalId },
  ],
};

/** The properties of a request on which its rights depend. */
export interface RightsContext {
  readonly version: number;
  readonly connection: AuthorizableClient;
  readonly notes?: Note[] | undefined;
}

/** The rights of the principal that sent a request. */
export class Rights {
  readonly version: number;
  readonly #authorizer: Authorizer;
  readonly #audit: AuthorizerLog;
  readonly #context: RightsContext;
  readonly #api: string;

  constructor(options: {
    readonly authorizer: Authorizer;
    readonly audit: AuthorizerLog;
    readonly context: RightsContext;
    readonly api: string;
  }) {
    this.version = options.context.version;
    this.#authorizer = options.authorizer;
    this.#audit = options.audit;
    this.#context = options.context;
    this.#api = options.api;
  }

  /** Whether the client has signed in, and is no super user. */
  get isOrdinaryUser(): boolean {
    const { principal } = this.#context.connection;
    return principal !== THIS_BROKER && principal.name !== ANONYMOUS.name && !this.#authorizer.isSuperUser(principal);
  }

  /** Whether the operation is allowed on a resource. A denial is logged. */
  allows(operation: AclOperation, resource: AclResource, name: string): boolean {
    const { connection, notes } = this.#context;
    if (connection.principal === THIS_BROKER) return true;
    const result = this.#authorizer.decide(connection, operation, resource, name);
    const denial = result.isAllowed || notes === undefined ? undefined : DENIALS[resource]?.(name);
    if (denial !== undefined) {
      const [subject, cause] = denial;
      const decision = result.isByAcl ? 'an ACL denies' : 'no ACL allows';
      notes?.push({
        ...cause,
        rule: `${decision} ${operation} on the ${subject} for ${principalText(connection.principal)}`,
      });
    }
    if (!result.isAllowed || this.#audit.logsAllowed())
      this.#audit.log(result, {
        client: connection,
        operation: constantName(operation),
        resource: `${resource}:LITERAL:${name}`,
        api: this.#api,
      });
    return result.isAllowed;
  }

  allowsOnCluster(operation: AclOperation): boolean {
    return this.allows(operation, 'Cluster', CLUSTER);
  }

  /** Like `allows`, but logs nothing. For lists that leave out denied resources, and if another right is sufficient too. */
  includes(operation: AclOperation, resource: AclResource, name = CLUSTER): boolean {
    const { connection } = this.#context;
    return (
      connection.principal === THIS_BROKER || this.#authorizer.decide(connection, operation, resource, name).isAllowed
    );
  }

  /** Whether there may be a resource of this type on which the operation is allowed. */
  includesAny(operation: AclOperation, resource: AclResource): boolean {
    const { connection } = this.#context;
    return connection.principal === THIS_BROKER || this.#authorizer.isAllowedOnAny(connection, operation, resource);
  }

  /** The bit field of the allowed operations on a resource. */
  operationsOn(resource: keyof typeof OPERATIONS, name = CLUSTER): number {
    let bits = 0;
    for (const operation of OPERATIONS[resource])
      if (this.includes(operation, resource, name)) bits |= 1 << AclOperation[operation];
    return bits;
  }
}

/**
 * Whether an operation on a topic is allowed, for requests outside of Kafka's protocol.
 * @param api the name of the request in the authorizer's log; undefined to log nothing, for lists that leave out denied topics
 */
export type TopicRights = (
  client: AuthorizableClient,
  operation: AclOperation,
  topic: string,
  api: string | undefined,
) => boolean;
