/** The flags of kafka-acls, and the resources and entries that they stand for. */
import {
  AclOperation,
  AclPattern,
  AclPermission,
  AclResource,
  OPERATIONS_BY_RESOURCE,
  type Acl,
} from '../../../metadata/index.ts';
import { NODE_FLAGS } from '../connecting.ts';
import { fail, misuse } from '../failures.ts';
import { nameOfCode } from '../java/text.ts';
import type { OptionsOf } from '../options/options.ts';

export const flags = {
  ...NODE_FLAGS,
  list: 'prints the ACLs of the resources, or all',
  add: 'adds ACLs',
  remove: 'removes ACLs; without a principal, all ACLs of the resources',
  force: 'removes without a question',
  'topic <name>': 'a resource; * means all. Resources, principals, hosts and operations are repeatable',
  'group <id>': 'a resource',
  cluster: 'a resource',
  'transactional-id <id>': 'a resource',
  'delegation-token <id>': 'a resource',
  'user-principal <principal>': 'a resource: the owner of delegation tokens',
  'resource-pattern-type <type>': 'literal (the default) or prefixed; to list and remove, also any and match',
  'operation <name>': 'such as Read, Write or Describe; by default All',
  'allow-principal <principal>': 'such as User:alice',
  'deny-principal <principal>': 'such as User:alice',
  'allow-host <address>': 'by default *',
  'deny-host <address>': 'by default *',
  'principal [principal]': 'lists only the ACLs of this principal',
  producer: 'the operations that a producer needs',
  idempotent: 'with --producer: also IdempotentWrite on the cluster',
  consumer: 'the operations that a consumer needs',
} as const;

export type AclOptions = OptionsOf<typeof flags>;
export type Resource = Pick<Acl, 'resourceType' | 'resourceName' | 'patternType'>;

const RESOURCE_FLAGS = [
  ['topic', 'Topic'],
  ['group', 'Group'],
  ['transactional-id', 'TransactionalId'],
  ['delegation-token', 'DelegationToken'],
  ['user-principal', 'User'],
] as const;

const CLUSTER: Resource = {
  resourceType: AclResource.Cluster,
  resourceName: 'kafka-cluster',
  patternType: AclPattern.literal,
};

const ROLES: readonly (readonly ['producer' | 'consumer' | 'idempotent', AclResource, readonly AclOperation[]])[] = [
  ['producer', 'Topic', ['Write', 'Describe', 'Create']],
  ['producer', 'TransactionalId', ['Write', 'Describe']],
  ['idempotent', 'Cluster', ['IdempotentWrite']],
  ['consumer', 'Topic', ['Read', 'Describe']],
  ['consumer', 'Group', ['Read']],
];

export function checkedAction(options: AclOptions): 'list' | 'add' | 'remove' {
  const action = options.exactlyOne('list', 'add', 'remove');
  options.excludes('list', 'producer', 'consumer', 'allow-host', 'allow-principal', 'deny-host', 'deny-principal');
  for (const role of ['producer', 'consumer'] as const) {
    options.excludes(role, 'operation', 'deny-principal', 'deny-host');
    options.needs(role, 'topic');
  }
  options.needs('principal', 'list');
  options.needs('idempotent', 'producer');
  options.needs('consumer', 'group');
  if (!options.has('producer')) options.excludes('consumer', 'cluster', 'transactional-id');
  options.needs('add', 'allow-principal', 'deny-principal');
  return action;
}

const distinct = (values: readonly string[]): string[] => [...new Set(values.map((value) => value.trim()))];

export function resourcesIn(options: AclOptions): Resource[] {
  const types = options.has('add')
    ? (['literal', 'prefixed'] as const)
    : (['literal', 'prefixed', 'any', 'match'] as const);
  const given = options.value('resource-pattern-type') ?? 'literal';
  const type =
    types.find((each) => each === given.toLowerCase()) ??
    misuse(`--resource-pattern-type ${given}: expected one of ${types.join(', ')}`);
  const named = RESOURCE_FLAGS.flatMap(([flag, resource]) =>
    distinct(options.values(flag)).map((resourceName) => ({
      resourceType: AclResource[resource],
      resourceName,
      patternType: AclPattern[type],
    })),
  );
  return options.has('idempotent') || (options.has('cluster') && type === 'literal') ? [...named, CLUSTER] : named;
}

export const principalsIn = (options: AclOptions, flag: 'principal' | 'allow-principal' | 'deny-principal'): string[] =>
  distinct(options.values(flag)).map((text) =>
    text.includes(':') ? text : fail(`--${flag} ${text}: expected a type and a name, such as User:${text}`),
  );

/** The ACLs to add or remove, by resource. A resource has none if no principal is given. */
export function changesIn(options: AclOptions): (readonly [Resource, Acl[]])[] {
  const resources = resourcesIn(options);
  if (resources.length === 0) misuse('A resource is required, such as --topic, --group or a literal --cluster');
  const parties = (['allow', 'deny'] as const).flatMap((permission) => {
    const hosts = options.has(`${permission}-host`) ? distinct(options.values(`${permission}-host`)) : ['*'];
    return principalsIn(options, `${permission}-principal`).flatMap((principal) =>
      hosts.map((host) => ({ principal, host, permissionType: AclPermission[permission] })),
    );
  });
  return resources.flatMap((resource) => {
    const operations = [
      ...new Set(operationsOn(nameOfCode(AclResource, resource.resourceType) as AclResource, options)),
    ];
    const acls = parties.flatMap((party) =>
      operations.map((name) => ({ ...resource, ...party, operation: AclOperation[name] })),
    );
    return operations.length === 0 ? [] : [[resource, acls] as const];
  });
}

function operationsOn(resource: AclResource, options: AclOptions): AclOperation[] {
  if (options.has('producer', 'consumer'))
    return ROLES.flatMap(([flag, type, operations]) => (type === resource && options.has(flag) ? operations : []));
  if (!options.has('operation')) return ['All'];
  const valid: AclOperation[] = [...OPERATIONS_BY_RESOURCE[resource], 'All'];
  return distinct(options.values('operation')).map(
    (text) =>
      valid.find((name) => name.toUpperCase() === text.toUpperCase()) ??
      misuse(`--operation ${text}: a resource of the type ${resource} has only ${valid.join(', ')}`),
  );
}
