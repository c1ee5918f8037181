import type { ConsumedRecord } from '../../client/index.ts';
import { schemaHeaderOf } from '../../services/serde/index.ts';
import type { Column } from './columns.ts';
import { hasUnreadFields } from './filter/field-path.ts';
import type { Filter } from './filter/filter.ts';
import { checkPlainKey, type KeyHash } from './filter/key-partitions.ts';
import type { Schemas } from './schemas.ts';
import { contentOf, type ShownRecord } from './shown-record.ts';

export interface Filters {
  readonly key?: readonly string[];
  readonly value?: readonly string[];
  readonly match?: RegExp;
  /** `name` or `name=value`. */
  readonly header?: readonly string[];
  readonly filter?: Filter;
  readonly columns?: readonly Column[];
  /** Set if only the partition of a key is read. */
  readonly keyPartition?: KeyHash | undefined;
}

/** Decodes records, and returns those that pass all filters. */
export type Select = (records: readonly ConsumedRecord[]) => Promise<readonly ShownRecord[]>;

/** Why a filter or a column has no result for some records. */
export const UNREAD_FIELDS = 'their keys or values are neither JSON nor have a known schema';

/**
 * @param schemas undefined to decode nothing
 * @param onUnread gets each record of which the filter or a column needs a field that cannot be read
 */
export function selection(
  filters: Filters,
  schemas: Schemas | undefined,
  onUnread: (record: ShownRecord) => void = () => {},
): Select {
  const tests = testsOf(filters, onUnread);
  return async (records) => {
    const hasSchemas =
      schemas !== undefined &&
      records.some(
        ({ key, value, headers }) =>
          schemas.mayDecode(key, schemaHeaderOf(headers, 'key')) ||
          schemas.mayDecode(value, schemaHeaderOf(headers, 'value')),
      );
    const shown = hasSchemas ? await decodeAll(records, schemas) : records;
    if (hasSchemas && filters.keyPartition !== undefined) shown.forEach(checkPlainKey);
    return tests.length === 0 ? shown : shown.filter((record) => tests.every((passes) => passes(record)));
  };
}

async function decodeAll(records: readonly ConsumedRecord[], schemas: Schemas): Promise<ShownRecord[]> {
  const shown: ShownRecord[] = [];
  for (const record of records)
    shown.push({
      ...record,
      decodedKey: await schemas.decode(record.key, schemaHeaderOf(record.headers, 'key')),
      decodedValue: await schemas.decode(record.value, schemaHeaderOf(record.headers, 'value')),
    });
  return shown;
}

type Test = (record: ShownRecord) => boolean;

function testsOf(
  { key, value = [], match, header = [], filter, columns = [] }: Filters,
  onUnread: (record: ShownRecord) => void,
): Test[] {
  const parts = [...new Set(columns.flatMap(({ part }) => part ?? []))];
  const lastTest: Test = (record) => {
    const passes = filter?.passes(record) ?? true;
    if (filter?.isUndecided(record) || (passes && parts.some((part) => hasUnreadFields(record, part))))
      onUnread(record);
    return passes;
  };
  const valueTest =
    (passes: (content: Buffer) => boolean): Test =>
    (record) => {
      const content = contentOf(record.value, record.decodedValue);
      return content !== null && passes(content);
    };
  return [
    ...(key === undefined ? [] : [keyTest(key)]),
    ...header.map(headerTest),
    ...value.map((text) => valueTest((content) => content.includes(text))),
    ...(match === undefined ? [] : [valueTest((content) => match.test(content.toString()))]),
    ...(filter === undefined && parts.length === 0 ? [] : [lastTest]),
  ];
}

function keyTest(keys: readonly string[]): Test {
  const wanted = new Set<unknown>(keys);
  return ({ key, decodedKey }) => wanted.has(decodedKey?.value) || wanted.has(contentOf(key, decodedKey)?.toString());
}

function headerTest(filter: string): Test {
  const [name, wanted] = filter.split(/=(.*)/s);
  return ({ headers }) =>
    headers.some(({ key, value }) => key === name && (wanted === undefined || value?.toString() === wanted));
}
