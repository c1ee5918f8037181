/** kafka-acls (Kafka's AclCommand). */
import { allSucceeded, createAcls, deleteAcls, describeAcls, type Client } from '../../../client/index.ts';
import { AclOperation, AclPattern, AclPermission, AclResource, type Acl } from '../../../metadata/index.ts';
import { connectToNodes, NO_ZOOKEEPER } from '../connecting.ts';
import { fail, failureIn } from '../failures.ts';
import { exceptionText } from '../java/exceptions.ts';
import { constantName, nameOfCode } from '../java/text.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';
import { changesIn, checkedAction, flags, principalsIn, resourcesIn, type AclOptions, type Resource } from './flags.ts';

export const kafkaAcls = scriptWithFlags({
  purpose: 'Lists, adds and removes ACLs.',
  flags,
  refused: { authorizer: NO_ZOOKEEPER.zookeeper, 'authorizer-properties': NO_ZOOKEEPER.zookeeper },
  async run(options, session) {
    const failure = await failureIn(act(options, session));
    if (failure === undefined) return 0;
    session.print(`Error while executing ACL command: ${exceptionText(failure)}`);
    return 1;
  },
});

async function act(options: AclOptions, session: Session): Promise<void> {
  const action = { list, add, remove }[checkedAction(options)];
  await action(await connectToNodes(options, session), options, session);
}

async function list(client: Client, options: AclOptions, session: Session): Promise<void> {
  const [resources, principals] = [resourcesIn(options), principalsIn(options, 'principal')];
  const filters = resources.length === 0 ? [{}] : resources;
  const all = (await Promise.all(filters.map((filter) => describeAcls(client, filter)))).flat();
  const print = (acls: readonly Acl[]): void =>
    session.printAll(
      [...Map.groupBy(acls, resourceText)]
        .map(([resource, entries]) => `Current ACLs for resource \`${resource}\`:\n${entryLines(entries)}`)
        .sort(),
    );
  if (principals.length === 0) print(all);
  for (const principal of principals) {
    session.print(`ACLs for principal \`${principal}\``);
    print(all.filter((acl) => acl.principal === principal));
  }
}

async function add(client: Client, options: AclOptions, session: Session): Promise<void> {
  for (const [resource, acls] of changesIn(options)) {
    const existing = new Set((await describeAcls(client, resource)).map(entryText));
    for (const entry of acls.map(entryText))
      if (existing.has(entry)) session.print(`Acl (pattern=${resourceText(resource)}, entry=${entry}) already exists.`);
    const fresh = acls.filter((acl) => !existing.has(entryText(acl)));
    if (fresh.length === 0) continue;
    session.print(`Adding ACLs for resource \`${resourceText(resource)}\`: \n ${entryLines(fresh)}`);
    allSucceeded(await createAcls(client, fresh));
  }
}

async function remove(client: Client, options: AclOptions, session: Session): Promise<void> {
  for (const [resource, acls] of changesIn(options)) {
    if (!options.has('force')) {
      const what = acls.length === 0 ? 'delete all ACLs for' : `remove ACLs: \n ${entryLines(acls)} from`;
      session.print(`Are you sure you want to ${what} resource filter \`${resourceText(resource)}\`? (y/n)`);
      const answer = (await session.answer()) ?? fail('The input has no answer: add --force');
      if (answer.toLowerCase() !== 'y') continue;
    }
    allSucceeded(await deleteAcls(client, acls.length === 0 ? [resource] : acls));
  }
}

const constant = (codes: Readonly<Record<string, number>>, code: number): string =>
  constantName(nameOfCode(codes, code));

const resourceText = ({ resourceType, resourceName, patternType }: Resource): string =>
  `ResourcePattern(resourceType=${constant(AclResource, resourceType)}, name=${resourceName}, patternType=${constant(AclPattern, patternType)})`;

const entryText = ({ principal, host, operation, permissionType }: Acl): string =>
  `(principal=${principal}, host=${host}, operation=${constant(AclOperation, operation)}, permissionType=${constant(AclPermission, permissionType)})`;

/** Sorted. The original's order depends on the identity hashes of enums, so it has no rule. */
const entryLines = (acls: readonly Acl[]): string =>
  [...new Set(acls.map((acl) => `\t${entryText(acl)}\n`))].sort().join('');
