import type { ObjectStore, Outcome } from '../../../adapters/object-store/index.ts';
import type { StoreOwnership } from './store-ownership.ts';

export interface ClaimedStore extends ObjectStore {
  readonly ownership: StoreOwnership;
  /** Each upload of a segment waits for it. */
  beforeUpload: (() => Promise<void>) | undefined;
}

/** The store as a broker uses it: writes and deletions fail unless `ownership` permits them. Reads always work. */
export function claimedStore(store: ObjectStore, ownership: StoreOwnership): ClaimedStore {
  const after = async <T>(check: Promise<Outcome>, change: () => Promise<Outcome<T>>): Promise<Outcome<T>> => {
    const checked = await check;
    return checked.ok ? change() : checked;
  };
  const guarded: ClaimedStore = {
    name: store.name,
    ownership,
    beforeUpload: undefined,
    put: (key, bytes, condition) => after(ownership.check(), () => store.put(key, bytes, condition)),
    async upload(key, source) {
      await guarded.beforeUpload?.();
      return after(ownership.check(), () => store.upload(key, source));
    },
    delete: (key) => after(ownership.checkDeletion(), () => store.delete(key)),
    abortUploads: (key) => after(ownership.checkDeletion(), () => store.abortUploads(key)),
    get: (key) => store.get(key),
    read: (key, position, targets) => store.read(key, position, targets),
    head: (key) => store.head(key),
    list: (prefix, start) => store.list(prefix, start),
    hanging: () => store.hanging?.(),
    close() {
      ownership.close();
      store.close();
    },
  };
  return guarded;
}
