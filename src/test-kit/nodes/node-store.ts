import type { PausableClock } from '../../base/index.ts';
import type { MemoryQuorum, QuorumStore } from '../../adapters/quorum-store/index.ts';

/** A controller's connection to the store in memory. An ended process sends nothing, and a paused one gets its responses later. */
export function storeOfProcess(
  quorum: MemoryQuorum,
  nodeId: number,
  process: { readonly hasEnded: boolean },
  clock: PausableClock,
): QuorumStore {
  const store = quorum.connect(nodeId, clock);
  const call = async <T>(send: () => Promise<T>): Promise<T> => {
    if (process.hasEnded) store.close();
    const result = await send();
    await new Promise<void>((done) => clock.whenRunning(done));
    return result;
  };
  return {
    ...store,
    get: (key, timeoutMs) => call(() => store.get(key, timeoutMs)),
    range: (range, limit, timeoutMs) => call(() => store.range(range, limit, timeoutMs)),
    write: (write, timeoutMs) => call(() => store.write(write, timeoutMs)),
  };
}
