/** Converts records and matches to the JSON of the control API, and evaluates the parts of a match that JSON cannot carry. */
import { types } from 'node:util';
import { randomUuid, systemRandom, isInstant } from '../../base/index.ts';
import { isPlainObject } from '../../schemas/serde/index.ts';
import type { ReceivedRecord, RecordMatch, RecordProperties, RecordToProduce } from '../api/index.ts';
import { bytesComparison, passes, valueComparison } from '../records/comparing.ts';
import { show } from '../records/describing.ts';
import { matcher } from '../records/matching.ts';
import { bytesOrNull, checkData, headerEntries, isAsymmetric, timestampOf } from '../../operations/target/index.ts';
import { isReceived, received } from '../records/received.ts';

type Json = Readonly<Record<string, unknown>>;
/** Converts a key, a value or the value of a header. */
type Convert = (content: unknown) => unknown;

const base64Of = (bytes: unknown): unknown =>
  types.isUint8Array(bytes) ? Buffer.from(bytes).toString('base64') : bytes;

/** Applies `convert` to each part of a value that is no list or plain object. */
function mapLeaves(value: unknown, convert: Convert): unknown {
  if (Array.isArray(value)) return value.map((each: unknown) => mapLeaves(each ?? null, convert));
  if (!isPlainObject(value) || isAsymmetric(value) || 'toJSON' in value) return convert(value);
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, mapLeaves(each, convert)]));
}

/** Bytes have their own properties in JSON, such as `valueBytes`. */
const partOf = (name: string, content: unknown, convert: Convert): Json =>
  types.isUint8Array(content)
    ? { [name]: undefined, [`${name}Bytes`]: base64Of(content) }
    : { [name]: convert(content) };

function propertiesOf(record: RecordProperties & { readonly timestamp?: unknown }, convert: Convert): Json {
  const { key, value, keyBytes, valueBytes, headers, headerList, timestamp } = record;
  const listOf = (all: NonNullable<typeof headers>): Json[] =>
    headerEntries(all).map(([name, content]) => ({ key: name, ...partOf('value', content ?? null, convert) }));
  const isMap = isPlainObject(headers) && !Object.values(headers).some((each) => types.isUint8Array(each));
  return {
    ...record,
    keyBytes: base64Of(keyBytes),
    valueBytes: base64Of(valueBytes),
    ...(key !== undefined && partOf('key', key, convert)),
    ...(value !== undefined && partOf('value', value, convert)),
    headers: isMap
      ? Object.fromEntries(Object.entries(headers).map(([name, each]) => [name, convert(each)]))
      : headers && listOf(headers),
    headerList: headerList && listOf(headerList),
    // A time without a zone is in that of the test.
    timestamp: timestamp === undefined ? undefined : timestampOf(timestamp),
  };
}

export function recordInJson(record: RecordToProduce): unknown {
  if (typeof record === 'string') return record;
  if (types.isUint8Array(record)) return { valueBytes: base64Of(record) };
  const hasSchema = (record.schema ?? record.keySchema) !== undefined;
  return propertiesOf(record, (content) => {
    checkData(content, [], false);
    return hasSchema ? mapLeaves(content, base64Of) : content;
  });
}

export function recordOfJson(json: Json): ReceivedRecord {
  const { topic, partition, offset, timestamp, keyBytes, valueBytes, headerList } = json as unknown as ReceivedRecord;
  const headers = headerList.map((each) => ({ key: each.key, value: bytesOrNull(each.valueBytes) }));
  const [key, value] = [bytesOrNull(keyBytes), bytesOrNull(valueBytes)];
  const ofSchemas = Object.entries(json).filter(([name]) => /^decode|schemaId$/i.test(name));
  const plain = received({ topic, partition, offset, timestampMs: timestamp, key, value, headers });
  return Object.assign(plain, Object.fromEntries(ofSchemas));
}

export interface Question {
  readonly predicate: string;
  readonly value?: unknown;
  readonly record?: Json;
}

/** The properties of a match in which the control API takes a predicate. */
const CONTENTS = ['key', 'value', 'decodedKey', 'decodedValue'];

/** The patterns, matchers and functions of one wait. A unique text stands for each in the JSON of its match. */
export class Predicates {
  readonly declared: Record<string, { readonly kind: string; readonly description: string }> = {};
  readonly #tests = new Map<string, (question: Question) => unknown>();

  async answer(question: Question): Promise<boolean> {
    return Boolean(await this.#tests.get(question.predicate)?.(question));
  }

  /** Throws for an invalid match, as a broker in this process does. */
  inJson(match: RecordMatch, topic: string): unknown {
    matcher(match, topic);
    if (typeof match === 'string') return match;
    if (types.isRegExp(match) || types.isUint8Array(match)) return this.inJson({ value: match }, topic);
    if (typeof match === 'function') return { where: this.#ofRecord(match, match) };
    if (isAsymmetric(match)) return { where: this.#ofRecord(match, (record) => passes(match, record)) };
    const { where, decodedKey, decodedValue } = match;
    const local = Object.entries(match).filter(([name, each]) => isAsymmetric(each) && !CONTENTS.includes(name));
    const fits = (record: ReceivedRecord): unknown =>
      local.every(([name, each]) => valueComparison(name, each)(record[name as keyof ReceivedRecord]).length === 0) &&
      (where === undefined || where(record));
    // The `headerList` of a received record may not be enumerable.
    const { headerList } = match;
    const remote = {
      ...match,
      ...(headerList && { headerList }),
      ...Object.fromEntries(local.map(([name]) => [name, undefined])),
    };
    return {
      ...propertiesOf(remote, (content) => this.#ofContent(content, true)),
      ...(isReceived(match) && (match as ReceivedRecord).topic === topic && { offset: undefined }),
      ...(decodedKey !== undefined && { decodedKey: this.#ofContent(decodedKey, false) }),
      ...(decodedValue !== undefined && { decodedValue: this.#ofContent(decodedValue, false) }),
      where:
        where === undefined && local.length === 0
          ? undefined
          : this.#ofRecord(where ?? Object.fromEntries(local), fits),
    };
  }

  #add(kind: string, wanted: unknown, test?: (question: Question) => unknown): string {
    const name = randomUuid(systemRandom);
    this.declared[name] = { kind, description: typeof wanted === 'function' ? String(wanted) : show(wanted) };
    if (test !== undefined) this.#tests.set(name, test);
    return name;
  }

  #ofRecord(wanted: unknown, test: (record: ReceivedRecord) => unknown): string {
    return this.#add('record', wanted, ({ record = {} }) => test(recordOfJson(record)));
  }

  /** @param isStored whether the broker asks about the text of a whole key, value or header, if that has no schema */
  #ofContent(content: unknown, isStored: boolean): unknown {
    // An undefined header must be missing.
    if (content === undefined) return null;
    return mapLeaves(content, (wanted) => {
      if (wanted === undefined) return this.#add('unset', wanted);
      if (!isAsymmetric(wanted) && !types.isRegExp(wanted) && !types.isDate(wanted) && !isInstant(wanted))
        return base64Of(wanted);
      const [ofValue, ofBytes] = [valueComparison('', wanted), bytesComparison('', wanted)];
      return this.#add(types.isRegExp(wanted) ? 'pattern' : 'value', wanted, ({ value }) => {
        const isText = isStored && wanted === content && typeof value === 'string';
        return (isText ? ofBytes(Buffer.from(value)) : ofValue(value)).length === 0;
      });
    });
  }
}
