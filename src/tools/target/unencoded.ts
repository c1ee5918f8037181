import { systemClock, within } from '../../base/index.ts';
import { SCHEMAS_TOPIC } from '../../services/registry/index.ts';
import { isPlainObject, type Part } from '../../services/serde/index.ts';
import { needsSchema } from '../readable-records/index.ts';
import type { Target } from './target.ts';
import { hasRegistry, registryOf } from './registry-access.ts';

/** The warning must not hold up a test whose registry is down, ms. */
const LOOKUP_MS = 2_000;

const OPTIONS = { key: 'keySchema', value: 'schema' } as const;

/** A warning for each part that is stored as plain JSON although its subject has a schema. */
export async function schemaWarnings(target: Target, topic: string, parts: readonly Part[]): Promise<string[]> {
  const warnings: string[] = [];
  for (const part of parts) {
    if (target.image().topics.byName(SCHEMAS_TOPIC) === undefined) break;
    // A registry without a running broker throws.
    const asking = (async () => hasRegistry(target) && needsSchema(target.client, registryOf(target), topic, part))();
    if (
      await within(
        systemClock,
        LOOKUP_MS,
        asking.catch(() => false),
        false,
      )
    )
      warnings.push(
        `${topic}-${part} has a schema, but ${part}s are stored as plain JSON, which deserializers refuse; ` +
          `${OPTIONS[part]}: true encodes them`,
      );
  }
  return warnings;
}

/** The parts in which a record has an object but no schema. Text and bytes do not count, because a test sends those on purpose. */
export const unencodedParts = (records: readonly unknown[]): Part[] =>
  (['key', 'value'] as const).filter((part) =>
    records.some((each) => isPlainObject(each) && isPlainObject(each[part]) && each[OPTIONS[part]] === undefined),
  );
