import { createRequire } from 'node:module';
import { basename } from 'node:path';
import type * as Scripts from '../kafka-scripts/index.ts';

/** `require` starts faster than `import`, and health checks run the scripts every few seconds. */
const scripts = (): typeof Scripts => createRequire(import.meta.url)('./kafka-scripts.cjs') as typeof Scripts;

/** Starts one of Apache Kafka's scripts if the name of this program or its first argument asks for it. Returns whether it did. */
export function startScript(): boolean {
  const [, path = '', ...words] = process.argv;
  const link = basename(path);
  const [name = '', ...args] = link.startsWith('kafka-') && scripts().isScript(link) ? [link, ...words] : words;
  if (!name.startsWith('kafka-')) return false;
  void scripts().runScript(name, args, process);
  return true;
}
