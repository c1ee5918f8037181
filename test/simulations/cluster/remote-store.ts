import { failure, type ObjectStore, type Outcome } from '../../../src/object-store/index.ts';
import type { Process } from './process.ts';

/** The shared store as one process reaches it: a paused process sends nothing until it resumes, and a killed one never again. */
export function storeFor(process: Process, store: ObjectStore): ObjectStore {
  const send = async <T>(call: () => Promise<Outcome<T>>): Promise<Outcome<T>> => {
    await new Promise<void>((done) => process.clock.after(1, done));
    return process.hasEnded ? failure('unreachable', 'the process has ended') : call();
  };
  return {
    name: store.name,
    put: (...given) => send(() => store.put(...given)),
    upload: (...given) => send(() => store.upload(...given)),
    get: (key) => send(() => store.get(key)),
    read: (...given) => send(() => store.read(...given)),
    head: (key) => send(() => store.head(key)),
    list: (prefix) => store.list(prefix),
    delete: (key) => send(() => store.delete(key)),
    abortUploads: (key) => send(() => store.abortUploads(key)),
    close: () => undefined,
  };
}
