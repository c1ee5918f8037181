import { Backoff, sleep, type Clock } from '../../base/index.ts';
import type { ObjectStore, Outcome } from './object-store.ts';

const RETRY_MS = { first: 100, max: 5_000 } as const;
/** S3 scales to a higher rate of requests within minutes. */
const MAX_WAIT_MS = 300_000;

/** Repeats reads and small writes while the store limits the rate of requests or does not answer in time. For a command that has no next round. */
export function withRetries(store: ObjectStore, clock: Clock): ObjectStore {
  /** Returns a function that waits before a retry, and resolves to whether there is one. */
  const retries = (): ((outcome: Outcome<unknown>) => Promise<boolean>) => {
    const [backoff, deadline] = [new Backoff(RETRY_MS.first, RETRY_MS.max), clock.elapsed() + MAX_WAIT_MS];
    return async (outcome) => {
      if (outcome.ok || outcome.kind !== 'slow' || clock.elapsed() >= deadline) return false;
      await sleep(clock, backoff.nextMs());
      return true;
    };
  };
  const repeat = async <T>(call: () => Promise<Outcome<T>>): Promise<Outcome<T>> => {
    for (const mayRetry = retries(); ;) {
      const outcome = await call();
      if (!(await mayRetry(outcome))) return outcome;
    }
  };
  return {
    name: store.name,
    get: (key) => repeat(() => store.get(key)),
    read: (key, position, targets) => repeat(() => store.read(key, position, targets)),
    head: (key) => repeat(() => store.head(key)),
    async *list(prefix, after = '') {
      let [last, mayRetry] = [after, retries()];
      for (let isDone = false; !isDone;) {
        isDone = true;
        for await (const page of store.list(prefix, last)) {
          if (await mayRetry(page)) isDone = false;
          else if (!page.ok) yield page;
          else {
            [last, mayRetry] = [page.value.at(-1)?.key ?? last, retries()];
            yield page;
          }
        }
      }
    },
    put: (key, bytes, condition) => repeat(() => store.put(key, bytes, condition)),
    upload: (key, source) => store.upload(key, source),
    delete: (key) => store.delete(key),
    abortUploads: (key) => store.abortUploads(key),
    close: () => store.close(),
  };
}
