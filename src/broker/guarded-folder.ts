/** Refuses a start that would serve a data folder with fewer guards than it has had, because a flag or config is forgotten. */
import { join } from 'node:path';
import { counted, type FileSystem } from '../base/index.ts';
import { configSource, listenerProtocol, NODE_LISTENER, type BrokerConfig } from '../config/index.ts';
import { readBrokerCopy, type MetadataImage } from '../metadata/index.ts';
import { identityOf } from '../storage/index.ts';
import { UnusableConfigError, UNGUARDED, type ListenerPlan } from './settings.ts';
import { requiresSignIn } from './sign-in-rules.ts';

/** Has the guards of the last start, one on each line. It is empty in a folder that was opened on purpose. */
const GUARDS_FILE = 'ottla-guards';

/** `sasl` and `tls` are what the metadata shows of a start without that file. It does not show whether TLS required certificates. */
const NAMES = { 'sign-in': 'sign-in', sasl: 'sign-in', tls: 'TLS', acls: 'ACLs' } as const;
type Guard = keyof typeof NAMES;

/** By Kafka's number of the security protocol. */
const GUARD_OF_PROTOCOL = [undefined, 'tls', 'sasl', 'sasl'] as const;

const textOf = (guards: readonly Guard[]): string => guards.map((guard) => `${guard}\n`).join('');

/**
 * Stores the guards of a folder of Apache Kafka or of a release before 0.6.0. Call it before the broker registers, which replaces
 * its listeners in the metadata. Returns whether it has read the metadata. Throws FileError.
 */
export function storeFormerGuards(fs: FileSystem, folder: string): boolean {
  const path = join(folder, GUARDS_FILE);
  const last = fs.info(path) === undefined ? lastStartIn(fs, folder) : undefined;
  if (last === undefined) return false;
  const endpoints = last.image.brokers.get(last.nodeId)?.endpoints ?? [];
  const guards: Guard[] = endpoints
    .filter(({ listener }) => listener !== NODE_LISTENER)
    .flatMap(({ securityProtocol }) => GUARD_OF_PROTOCOL[securityProtocol] ?? []);
  if (guards.length > 0) fs.replaceFile(path, textOf(last.image.acls.size > 0 ? [...guards, 'acls'] : guards));
  return true;
}

function lastStartIn(fs: FileSystem, path: string): ReturnType<typeof readBrokerCopy> {
  try {
    const identity = identityOf(fs, path);
    return identity && readBrokerCopy({ fs, path }, identity.nodeId, identity.clusterId ?? '');
  } catch {
    // Opening the metadata log reports the damage.
    return undefined;
  }
}

/**
 * Stores the guards of this start in the folder. Throws UnusableConfigError if the folder has one that the start lacks, or
 * FileError.
 * @param hasReadMetadata writes the file even if it is empty, so that later starts need not read the metadata twice
 */
export function keepGuards(
  fs: FileSystem,
  folder: string,
  { config, listeners }: { readonly config: BrokerConfig; readonly listeners: readonly ListenerPlan[] },
  { acls }: MetadataImage,
  hasReadMetadata: boolean,
): void {
  const names = listeners.map(({ name }) => name).filter((name) => name !== NODE_LISTENER);
  const hasSignIn = names.some((name) => requiresSignIn(config, name));
  const has = (part: string): boolean =>
    hasSignIn || names.some((name) => listenerProtocol(config, name)?.includes(part));
  const applies: Record<Guard, boolean> = {
    'sign-in': hasSignIn,
    sasl: has('SASL'),
    tls: has('SSL'),
    acls: Boolean(config.get('authorizer.class.name')),
  };
  const path = join(folder, GUARDS_FILE);
  const stored = fs.info(path) && fs.readFile(path).toString('utf8');
  // A clone and a restore have no such file.
  const before = stored?.split(/\s+/) ?? (acls.size > 0 ? ['acls'] : []);
  const missing = (Object.keys(NAMES) as Guard[]).filter((guard) => before.includes(guard) && !applies[guard]);
  if (missing.length > 0 && config.layer(configSource.staticBroker).get(UNGUARDED)?.trim() !== 'true') {
    const named = missing.map((guard) => NAMES[guard]).join(' and ');
    const had = stored === undefined ? `has ${counted(acls.size, 'ACL')}` : `was last served with ${named}`;
    const flags = [...(hasSignIn ? [] : ['--secure']), ...(missing.includes('acls') ? ['--acls'] : [])];
    const message =
      `${folder} ${had}, and this start would ${hasSignIn ? 'let every user do' : 'let clients without a password do'} ` +
      `${applies.acls ? 'what the ACLs allow to anonymous users' : 'everything'}. ` +
      `Add ${flags.join(' ')}, or your own configs for ${named}. ` +
      `To open the folder on purpose, start it once with --config ${UNGUARDED}=true`;
    throw new UnusableConfigError([{ name: UNGUARDED, message }]);
  }
  const text = textOf((['sign-in', 'acls'] as const).filter((guard) => applies[guard]));
  const needsEmptyFile = hasReadMetadata || applies.sasl || applies.tls || missing.length > 0;
  if (text !== stored && (text !== '' || stored !== undefined || needsEmptyFile)) fs.replaceFile(path, text);
}
