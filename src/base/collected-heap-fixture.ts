import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/**
 * Returns the heap memory, in bytes, that `work` still uses after garbage collection. Runs `work` once before
 * measuring, so that compiled code does not count.
 */
export function bytesKept(work: () => void): number {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const used = (): number => {
    collect();
    return process.memoryUsage().heapUsed;
  };
  work();
  const before = used();
  work();
  return used() - before;
}
