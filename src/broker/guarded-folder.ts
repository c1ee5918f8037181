/** Refuses a start that would serve a data folder with fewer guards than it has had, because a flag or config is forgotten. */
import { join } from 'node:path';
import { counted, type FileSystem } from '../base/index.ts';
import { configSource, NODE_LISTENER, type BrokerConfig } from '../config/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import { UnusableConfigError, UNGUARDED, type ListenerPlan } from './settings.ts';
import { requiresSignIn } from './sign-in-rules.ts';

/** Has the guards of the last start, one on each line. It is empty in a folder that was opened on purpose. */
const GUARDS_FILE = 'ottla-guards';

const GUARDS = ['sign-in', 'acls'] as const;
type Guard = (typeof GUARDS)[number];

/**
 * Stores the guards of this start in the folder. Throws UnusableConfigError if the folder has one that the start lacks, or
 * FileError.
 */
export function keepGuards(
  fs: FileSystem,
  folder: string,
  config: BrokerConfig,
  listeners: readonly ListenerPlan[],
  { acls }: MetadataImage,
): void {
  const applies: Record<Guard, boolean> = {
    'sign-in': listeners.some(({ name }) => name !== NODE_LISTENER && requiresSignIn(config, name)),
    acls: Boolean(config.get('authorizer.class.name')),
  };
  const path = join(folder, GUARDS_FILE);
  const stored = fs.info(path) && fs.readFile(path).toString('utf8');
  // A clone, a restore and a folder of Apache Kafka have no such file.
  const before = stored?.split(/\s+/) ?? (acls.size > 0 ? ['acls'] : []);
  const missing = GUARDS.filter((guard) => before.includes(guard) && !applies[guard]);
  if (missing.length > 0 && config.layer(configSource.staticBroker).get(UNGUARDED)?.trim() !== 'true') {
    const had = stored === undefined ? `has ${counted(acls.size, 'ACL')}` : `was last served with ${named(missing)}`;
    const flags = [...(applies['sign-in'] ? [] : ['--secure']), ...(missing.includes('acls') ? ['--acls'] : [])];
    const message =
      `${folder} ${had}, and this start would ${applies['sign-in'] ? 'let every user do' : 'let clients without a password do'} ` +
      `${applies.acls ? 'what the ACLs allow to anonymous users' : 'everything'}. ` +
      `Add ${flags.join(' ')}, or your own configs for ${named(missing)}. ` +
      `To open the folder on purpose, start it once with --config ${UNGUARDED}=true`;
    throw new UnusableConfigError([{ name: UNGUARDED, message }]);
  }
  const text = GUARDS.flatMap((guard) => (applies[guard] ? `${guard}\n` : [])).join('');
  if (text !== (stored ?? '') || missing.length > 0) fs.replaceFile(path, text);
}

const named = (guards: readonly Guard[]): string =>
  guards.map((guard) => (guard === 'acls' ? 'ACLs' : 'sign-in')).join(' and ');
