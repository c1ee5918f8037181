import { propertiesOf } from '../../input/index.ts';
import { readAllContents } from '../../operations/contents/index.ts';
import { clusterOf } from '../../settings/index.ts';
import type { HuntOptions } from '../results/options.ts';
import { PARTITIONS } from '../service/input-order.ts';

/** Some mistakes need several partitions. All topics get the same number, because a join needs that. */
const DEFAULT_PARTITIONS = '3';

/** The faults need three brokers, and the hunt's own clients do not sign in. Prints which settings of the files are ignored for these reasons. */
export async function withClusterOfFiles(options: HuntOptions, say: (text: string) => void): Promise<HuntOptions> {
  if (options.projectPath !== undefined) say(`Using ${options.projectPath}`);
  const contents = await readAllContents(options.contents ?? [], process.env, options.projectPath);
  const { brokers = 3, compose, secure, signIn = 'none', config } = clusterOf(contents);
  if (brokers !== 3) say('cluster.brokers has no effect, because a hunt has three brokers');
  if (compose !== undefined)
    say('cluster.compose has no effect, because a hunt has its own cluster: name the topics in the file');
  const defaults = new Map<string, string>();
  if (options.input !== undefined) defaults.set(PARTITIONS, propertiesOf(config).get(PARTITIONS) ?? DEFAULT_PARTITIONS);
  if (secure === true || signIn !== 'none') {
    say('cluster.secure and the ACLs have no effect, because the clients of a hunt do not sign in');
    defaults.set('super.users', 'User:ANONYMOUS');
  }
  return { ...options, config: new Map([...defaults, ...(options.config ?? [])]) };
}
