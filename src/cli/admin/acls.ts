import { Command, Option } from 'commander';
import { aclWarnings } from '../../admin/index.ts';
import { compareNames, createAcls, deleteAcls, describeAcls, type AclFilter } from '../../client/index.ts';
import { ACL_WILDCARD, AclOperation, AclPattern, AclPermission, AclResource, type Acl } from '../../metadata/index.ts';
import type { Row } from '../../base/index.ts';
import { counted } from '../output/text.ts';
import { defaultCommand, PREVIEW, type Define } from '../session/action.ts';
import { listOf, oneOf, repeated, UsageError } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

interface AclOptions {
  readonly principal?: readonly string[];
  readonly operation?: readonly AclOperation[];
  readonly topic?: readonly string[];
  readonly group?: readonly string[];
  readonly transactionalId?: readonly string[];
  readonly cluster?: boolean;
  readonly prefixed?: boolean;
  readonly host?: string;
  readonly allow?: boolean;
  readonly deny?: boolean;
  readonly execute?: boolean;
}

const OPERATIONS = Object.keys(AclOperation) as AclOperation[];

export function aclsCommand(define: Define): Command {
  const acls = new Command('acls').description('list, create and delete ACLs');
  define(defaultCommand(acls, 'list'), list).description('list the ACLs; for a resource, all that apply to it');
  define(acls.command('create'), create).description('create an ACL for each principal, operation and resource');
  define(acls.command('delete'), remove)
    .description('preview or delete the ACLs that match the flags')
    .option('--execute', 'delete them');
  for (const command of acls.commands)
    command
      .option(
        '-u, --principal <name>',
        'such as alice or User:alice; can be repeated',
        repeated((name) => (name.includes(':') ? name : `User:${name}`)),
      )
      .option('-o, --operation <names>', OPERATIONS.join(', '), listOf(oneOf(OPERATIONS)))
      .option('-t, --topic <topic>', "a topic, or '*' for all; can be repeated", listOf(String))
      .option('-g, --group <group>', 'likewise a group', repeated(String))
      .option('--transactional-id <id>', 'likewise a transactional id', repeated(String))
      .option('--cluster', 'the cluster')
      .option('--prefixed', 'the names of the resources are prefixes')
      .option('--host <address>', 'the IP address of the client (default: all)')
      .option('--allow', 'ACLs that allow; the default for new ones')
      .addOption(new Option('--deny', 'ACLs that deny').conflicts('allow'));
  return acls;
}

/** One filter for each combination. A flag that is not given matches everything. */
function filtersOf(options: AclOptions, patternOfNames: number): AclFilter[] {
  const { principal: principals = [undefined], operation: operations = [undefined], host, allow, deny } = options;
  const prefixed = options.prefixed === true ? AclPattern.prefixed : undefined;
  const named = (
    resourceType: number,
    names: readonly string[] = [],
    patternType = prefixed ?? patternOfNames,
  ): AclFilter[] => names.map((resourceName) => ({ resourceType, resourceName, patternType }));
  const resources = [
    ...named(AclResource.Topic, options.topic),
    ...named(AclResource.Group, options.group),
    ...named(AclResource.TransactionalId, options.transactionalId),
    ...named(AclResource.Cluster, options.cluster === true ? ['kafka-cluster'] : [], AclPattern.literal),
  ];
  const permissionType = (allow ?? deny) === undefined ? undefined : AclPermission[deny === true ? 'deny' : 'allow'];
  return (resources.length > 0 ? resources : [{ patternType: prefixed }]).flatMap((resource) =>
    principals.flatMap((principal) =>
      operations.map((name) => ({
        ...resource,
        principal,
        host,
        permissionType,
        operation: name && AclOperation[name],
      })),
    ),
  );
}

const nameOf = (codes: Readonly<Record<string, number>>, code: number): string =>
  Object.keys(codes).find((name) => codes[name] === code) ?? String(code);

/** Sorted, and each ACL once. */
function rowsOf(acls: readonly Acl[]): Row[] {
  const rows = acls.map((acl) => ({
    principal: acl.principal,
    resource: nameOf(AclResource, acl.resourceType),
    name: acl.resourceName,
    pattern: nameOf(AclPattern, acl.patternType),
    operation: nameOf(AclOperation, acl.operation),
    permission: nameOf(AclPermission, acl.permissionType),
    host: acl.host,
  }));
  const distinct = new Map(rows.map((row) => [JSON.stringify(row), row]));
  return [...distinct].sort(([one], [other]) => compareNames(one, other)).map(([, row]) => row);
}

async function matching(session: Session, filters: readonly AclFilter[]): Promise<Acl[]> {
  const client = await session.client();
  return (await Promise.all(filters.map((filter) => describeAcls(client, filter)))).flat();
}

async function list(session: Session, options: AclOptions): Promise<void> {
  const acls = await matching(session, filtersOf(options, AclPattern.match));
  await session.output.list(rowsOf(acls), (row) => row, 'No ACL matches.');
}

const isComplete = (filter: AclFilter): filter is Acl =>
  filter.principal !== undefined && filter.operation !== undefined && filter.resourceName !== undefined;

async function create(session: Session, options: AclOptions): Promise<void> {
  const acls = filtersOf({ host: ACL_WILDCARD, allow: true, ...options }, AclPattern.literal);
  if (!acls.every(isComplete))
    throw new UsageError(
      'an ACL needs --principal, --operation, and one of --topic, --group, --transactional-id and --cluster',
    );
  for (const warning of aclWarnings(acls)) session.output.note(`Warning: ${warning}`);
  const rows = rowsOf(session.output.succeeded(await createAcls(await session.client(), acls)));
  await session.output.result(rows, rows, `Created ${counted(rows.length, 'ACL')}.`);
}

async function remove(session: Session, options: AclOptions): Promise<void> {
  const { execute: executed = false } = options;
  const filters = filtersOf(options, AclPattern.literal);
  if (filters.some(({ principal, resourceName }) => (principal ?? resourceName) === undefined))
    throw new UsageError('name the ACLs to delete with --principal, --topic, --group, --transactional-id or --cluster');
  const acls = rowsOf(
    executed
      ? session.output.succeeded(await deleteAcls(await session.client(), filters))
      : await matching(session, filters),
  );
  const ending = executed ? `Deleted ${counted(acls.length, 'ACL')}.` : PREVIEW;
  await session.output.result({ executed, acls }, acls, acls.length === 0 ? 'No ACL matches.' : ending);
}
