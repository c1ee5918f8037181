import type { ConsumedRecord } from '../../client/index.ts';
import { originOf } from '../../admin/index.ts';
import { schemaHeaderOf, type Decoded, type Part } from '../serde/index.ts';
import type { Column } from './columns.ts';
import { hasUnreadFields } from './filter/field-path.ts';
import type { Filter } from './filter/filter.ts';
import type { Schemas } from './schemas.ts';
import { binaryForms, contentOf, type ShownRecord } from './shown-record.ts';

export interface Filters {
  readonly key?: readonly string[];
  readonly value?: readonly string[];
  readonly match?: RegExp;
  /** `name` or `name=value`. */
  readonly header?: readonly string[];
  readonly filter?: Filter;
  readonly columns?: readonly Column[];
}

/** Decodes records, and returns those that pass all filters. */
export type Select = (records: readonly ConsumedRecord[]) => Promise<readonly ShownRecord[]>;

/** Decode keys or values with the schema of a file instead of the registry. */
export type FileDecoders = Partial<Record<Part, ((bytes: Buffer | null) => Decoded | undefined) | undefined>>;

/** Why a filter or a column has no result for some records. */
export const UNREAD_FIELDS = 'their keys or values are neither JSON nor have a known schema';

/** What a filter does with such records. @param misfit from `Filter.misfitOf` */
export const undecidedNote = (misfit: string | undefined): string =>
  misfit === undefined
    ? `leaves out records without fields: ${UNREAD_FIELDS}`
    : `cannot decide on some records: ${misfit}`;

/** @param misfit from `Filter.misfitOf` */
type OnUnread = (record: ShownRecord, misfit: string | undefined) => void;

/**
 * @param schemas undefined to decode nothing
 * @param onUnread gets each record of which the filter or a column needs a field that cannot be read or compared
 */
export function selection(
  filters: Filters,
  schemas: Schemas | undefined,
  onUnread: OnUnread = () => {},
  files: FileDecoders = {},
): Select {
  const tests = testsOf(filters, onUnread);
  return async (records) => {
    const hasSchemas =
      schemas !== undefined &&
      records.some(
        ({ key, value, headers }) =>
          (files.key ?? files.value) !== undefined ||
          schemas.mayDecode(key, schemaHeaderOf(headers, 'key')) ||
          schemas.mayDecode(value, schemaHeaderOf(headers, 'value')),
      );
    const shown = hasSchemas ? await decodeAll(records, schemas, files) : records;
    return tests.length === 0 ? shown : shown.filter((record) => tests.every((passes) => passes(record)));
  };
}

async function decodeAll(
  records: readonly ConsumedRecord[],
  schemas: Schemas,
  files: FileDecoders,
): Promise<ShownRecord[]> {
  const shown: ShownRecord[] = [];
  for (const record of records) {
    // A dead letter has the schema ids of the topic that it came from.
    const source = (record.headers.length > 0 && originOf(record)?.topic) || record.topic;
    const key = files.key
      ? files.key(record.key)
      : schemas.decodeKey(record.key, schemaHeaderOf(record.headers, 'key'), `${source}-key`);
    const decodedKey = key instanceof Promise ? await key : key;
    const value = files.value
      ? files.value(record.value)
      : schemas.decodeSoon(record.value, schemaHeaderOf(record.headers, 'value'), `${source}-value`);
    const decodedValue = value instanceof Promise ? await value : value;
    // A spread takes several times as long.
    const { topic, partition, offset, timestampMs, timestampType, leaderEpoch, headers, isAborted } = record;
    const copy = {
      topic,
      partition,
      offset,
      timestampMs,
      timestampType,
      leaderEpoch,
      key: record.key,
      value: record.value,
      headers,
      decodedKey,
      decodedValue,
    };
    shown.push(isAborted ? { ...copy, isAborted } : copy);
  }
  return shown;
}

type Test = (record: ShownRecord) => boolean;

function testsOf({ key, value = [], match, header = [], filter, columns = [] }: Filters, onUnread: OnUnread): Test[] {
  const parts = [...new Set(columns.flatMap(({ part }) => part ?? []))];
  const lastTest: Test = (record) => {
    const passes = filter?.passes(record) ?? true;
    if (filter?.isUndecided(record) || (passes && parts.some((part) => hasUnreadFields(record, part))))
      onUnread(record, filter?.misfitOf(record));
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
  return (record) =>
    wanted.has(record.decodedKey?.value) ||
    wanted.has(contentOf(record.key, record.decodedKey)?.toString()) ||
    binaryForms(record, 'key').some((form) => wanted.has(form));
}

function headerTest(filter: string): Test {
  const [name, wanted] = filter.split(/=(.*)/s);
  return ({ headers }) =>
    headers.some(({ key, value }) => key === name && (wanted === undefined || value?.toString() === wanted));
}
