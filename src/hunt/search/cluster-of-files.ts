import { readAllContents } from '../../operations/contents/index.ts';
import { clusterOf } from '../../start/settings/index.ts';
import type { HuntOptions } from '../results/options.ts';

/** The faults need three brokers, and the hunt's own clients do not sign in. Says which settings of the files that leaves out. */
export async function withClusterOfFiles(options: HuntOptions, say: (text: string) => void): Promise<HuntOptions> {
  if (options.projectPath !== undefined) say(`Using ${options.projectPath}`);
  const {
    brokers = 3,
    compose,
    secure,
    signIn = 'none',
  } = clusterOf(await readAllContents(options.contents ?? [], process.env, options.projectPath));
  if (brokers !== 3) say('cluster.brokers has no effect, because a hunt has three brokers');
  if (compose !== undefined)
    say('cluster.compose has no effect, because a hunt has its own cluster: name the topics in the file');
  if (secure !== true && signIn === 'none') return options;
  say('cluster.secure and the ACLs have no effect, because the clients of a hunt do not sign in');
  return { ...options, config: new Map([['super.users', 'User:ANONYMOUS'], ...(options.config ?? [])]) };
}
