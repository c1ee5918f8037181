import { systemClock, within } from '../../base/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import { isPlainObject, type Part } from '../../schemas/serde/index.ts';
import { needsSchema } from '../../schemas/readable-records/index.ts';
import type { ClusterAccess } from './target.ts';
import { hasRegistry, registryOf } from './registry-access.ts';

/** The check must not hold up a test whose registry is down, ms. */
const LOOKUP_MS = 2_000;

const OPTIONS = { key: 'keySchema', value: 'schema' } as const;

/** Rejects if one of the parts would be stored as plain JSON although its subject has a schema. */
export async function refuseUnencoded(target: ClusterAccess, topic: string, parts: readonly Part[]): Promise<void> {
  for (const part of parts) {
    if (target.image().topics.byName(SCHEMAS_TOPIC) === undefined) return;
    // A registry without a running broker throws.
    const asking = (async () => hasRegistry(target) && needsSchema(target.client, registryOf(target), topic, part))();
    const isNeeded = asking.catch(() => false);
    if (await within(systemClock, LOOKUP_MS, isNeeded, false))
      throw new Error(
        `${topic}-${part} has a schema, so deserializers would stop at a ${part} in plain JSON. ` +
          `${OPTIONS[part]}: true encodes it, and a ${part} that is given as text is stored as it is`,
      );
  }
}

/** The parts in which a record has an object but no schema. Text and bytes do not count, because a test sends those on purpose. */
export const unencodedParts = (records: readonly unknown[]): Part[] =>
  (['key', 'value'] as const).filter((part) =>
    records.some((each) => isPlainObject(each) && isPlainObject(each[part]) && each[OPTIONS[part]] === undefined),
  );
