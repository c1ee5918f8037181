import { success, type ObjectStore } from './object-store.ts';

/** The objects of `store` whose keys start with `prefix`, under the rest of their keys. */
export function withPrefix(store: ObjectStore, prefix: string): ObjectStore {
  if (prefix === '') return store;
  return {
    name: `${store.name}/${prefix.replace(/\/$/, '')}`,
    put: (key, bytes, condition) => store.put(prefix + key, bytes, condition),
    upload: (key, source) => store.upload(prefix + key, source),
    get: (key) => store.get(prefix + key),
    read: (key, position, targets) => store.read(prefix + key, position, targets),
    async head(key) {
      const info = await store.head(prefix + key);
      return info.ok ? success({ ...info.value, key }) : info;
    },
    async *list(start, after = '') {
      for await (const page of store.list(prefix + start, after && prefix + after))
        yield page.ok ? success(page.value.map((info) => ({ ...info, key: info.key.slice(prefix.length) }))) : page;
    },
    delete: (key) => store.delete(prefix + key),
    abortUploads: (key) => store.abortUploads(prefix + key),
    hanging: () => store.hanging?.(),
    close: () => store.close(),
  };
}
