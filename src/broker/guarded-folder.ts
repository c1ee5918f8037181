/** Refuses a start that would serve a data folder with fewer guards than it has had, because a flag or config is forgotten. */
import { join } from 'node:path';
import { counted, readFileIfThere, type FileSystem } from '../base/index.ts';
import { configSource, listenerProtocol, NODE_LISTENER, type BrokerConfig, type Properties } from '../config/index.ts';
import { ConfigResourceType, readBrokerCopy, type MetadataImage } from '../metadata/index.ts';
import { identityOf } from '../storage/index.ts';
import { UnusableConfigError, UNGUARDED, type ListenerPlan } from './settings.ts';
import { requiresSignIn } from './sign-in-rules.ts';

/** Has the guards of the last start, one on each line. It is empty in a folder that was opened on purpose. */
const GUARDS_FILE = 'ottla-guards';

/**
 * `sasl` and `tls` are the guards that the metadata shows of a start without that file. The metadata does not show whether TLS required
 * certificates. `unknown` is for a copy whose source did not report its guards.
 */
const NAMES = { 'sign-in': 'sign-in', sasl: 'sign-in', tls: 'TLS', acls: 'ACLs', unknown: 'sign-in' } as const;
type Guard = keyof typeof NAMES;

/** The first line of the file in a clone or a restore that has not been started. */
const COPY = 'copy';

/** By Kafka's number of the security protocol. */
const GUARD_OF_PROTOCOL = [undefined, 'tls', 'sasl', 'sasl'] as const;

const textOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');
const guardsOf = (protocols: readonly number[] | undefined): Guard[] =>
  protocols?.flatMap((each) => GUARD_OF_PROTOCOL[each] ?? []) ?? ['unknown'];
const storedIn = (fs: FileSystem, folder: string): string | undefined =>
  readFileIfThere(fs, join(folder, GUARDS_FILE))?.toString('utf8');
const isCopy = (stored: string | undefined): boolean => stored?.startsWith(COPY) ?? true;

type LastStart = ReturnType<typeof readBrokerCopy>;

/** Undefined if that start had no guard that the metadata shows. */
function formerGuards(last: LastStart): string | undefined {
  const endpoints = last?.image.brokers.get(last.nodeId)?.endpoints ?? [];
  const guards = guardsOf(
    endpoints.filter(({ listener }) => listener !== NODE_LISTENER).map(({ securityProtocol }) => securityProtocol),
  );
  return guards.length === 0 ? undefined : textOf(last?.image.acls.size ? [...guards, 'acls'] : guards);
}

/**
 * Stores the guards of a folder of Apache Kafka or of a release before 0.6.0. Call it before the broker registers, which replaces
 * its listeners in the metadata. Returns whether it has read the metadata. Throws FileError.
 */
export function storeFormerGuards(fs: FileSystem, folder: string): boolean {
  const last = storedIn(fs, folder) === undefined ? lastStartIn(fs, folder) : undefined;
  const text = formerGuards(last);
  if (text !== undefined) fs.replaceFile(join(folder, GUARDS_FILE), text);
  return last !== undefined;
}

/**
 * Gives the folders of a clone or a restore the guards of their source, unless a start has decided about them. Throws FileError.
 * @param protocols Kafka's numbers of the source's security protocols; undefined if they are unknown
 */
export function guardCopy(
  fs: FileSystem,
  brokers: readonly { readonly folder: string }[],
  protocols: readonly number[] | undefined,
): void {
  const guards = guardsOf(protocols);
  for (const { folder } of guards.length === 0 ? [] : brokers)
    if (isCopy(storedIn(fs, folder))) fs.replaceFile(join(folder, GUARDS_FILE), textOf([COPY, ...guards]));
}

/** The flags that the start of a copy needs, with a space before each flag. */
export const flagsForCopy = (protocols: readonly number[] | undefined, hasAcls: boolean): string =>
  hasAcls ? ' --secure --acls' : guardsOf(protocols).length > 0 ? ' --secure' : '';

function lastStartIn(fs: FileSystem, path: string): LastStart {
  try {
    const identity = identityOf(fs, path);
    return identity && readBrokerCopy({ fs, path }, identity.nodeId, identity.clusterId ?? '');
  } catch {
    // Opening the metadata log reports the damage.
    return undefined;
  }
}

interface Start {
  readonly config: BrokerConfig;
  readonly listeners: readonly ListenerPlan[];
}

/** Like `keepGuards`, for a node that does not run. It changes nothing. */
export function checkGuards(fs: FileSystem, folder: string, start: Start): void {
  const stored = storedIn(fs, folder);
  const last = isCopy(stored) ? lastStartIn(fs, folder) : undefined;
  refuseMissing(folder, stored ?? formerGuards(last), last?.image.acls.size ?? 0, start);
}

/**
 * Stores the guards of this start in the folder. Throws UnusableConfigError if the folder has one that the start lacks, or
 * FileError.
 * @param hasReadMetadata writes the file even if it is empty, so that later starts need not read the metadata twice
 */
export function keepGuards(
  fs: FileSystem,
  folder: string,
  start: Start,
  { acls }: MetadataImage,
  hasReadMetadata: boolean,
): void {
  const stored = storedIn(fs, folder);
  refuseMissing(folder, stored, acls.size, start);
  const applies = guardsOfStart(start);
  const text = textOf((['sign-in', 'acls'] as const).filter((guard) => applies[guard]));
  const needsEmptyFile = hasReadMetadata || applies.sasl || applies.tls || acls.size > 0;
  if (text !== stored && (text !== '' || stored !== undefined || needsEmptyFile))
    fs.replaceFile(join(folder, GUARDS_FILE), text);
}

function guardsOfStart({ config, listeners }: Start): Record<Guard, boolean> {
  const names = listeners.map(({ name }) => name).filter((name) => name !== NODE_LISTENER);
  const hasSignIn = names.some((name) => requiresSignIn(config, name));
  const has = (part: string): boolean =>
    hasSignIn || names.some((name) => listenerProtocol(config, name)?.includes(part));
  return {
    'sign-in': hasSignIn,
    unknown: hasSignIn,
    sasl: has('SASL'),
    tls: has('SSL'),
    acls: Boolean(config.get('authorizer.class.name')),
  };
}

function refuseMissing(folder: string, stored: string | undefined, aclCount: number, start: Start): void {
  const applies = guardsOfStart(start);
  const hasSignIn = applies['sign-in'];
  const before = [...(stored?.split(/\s+/) ?? []), ...(isCopy(stored) && aclCount > 0 ? ['acls'] : [])];
  const missing = (Object.keys(NAMES) as Guard[]).filter((guard) => before.includes(guard) && !applies[guard]);
  if (missing.length === 0 || start.config.layer(configSource.staticBroker).get(UNGUARDED)?.trim() === 'true') return;
  const named = missing.map((guard) => NAMES[guard]).join(' and ');
  const origin = isCopy(stored) ? 'is a copy of a cluster' : 'was last served';
  const known = missing.includes('unknown') ? 'of which it is not known whether it has sign-in' : `with ${named}`;
  const had = stored === undefined ? `has ${counted(aclCount, 'ACL')}` : `${origin} ${known}`;
  const flags = [...(hasSignIn ? [] : ['--secure']), ...(missing.includes('acls') ? ['--acls'] : [])];
  const message =
    `${folder} ${had}, and this start would ${hasSignIn ? 'let every user do' : 'let clients without a password do'} ` +
    `${applies.acls ? 'what the ACLs allow to anonymous users' : 'everything'}. ` +
    `Add ${flags.join(' ')}, or your own configs for ${named}. ` +
    `To open the folder on purpose, start it once with --config ${UNGUARDED}=true`;
  throw new UnusableConfigError([{ name: UNGUARDED, message }]);
}

/** The dynamic configs of each broker, and those for all brokers, in the metadata of a node that does not run. */
export function storedBrokerConfigs(fs: FileSystem, folder: string): Properties[] {
  const configs = [...(lastStartIn(fs, folder)?.image.configs ?? [])];
  return configs.filter(([{ type }]) => type === ConfigResourceType.broker).map(([, values]) => values);
}
