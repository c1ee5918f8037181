import { types } from 'node:util';
import * as v from 'valibot';
import { forEachInSlices, systemClock } from '../../base/index.ts';
import { isPlainObject } from '../../schemas/serde/index.ts';
import type { ReceivedRecord, RecordMatch, RecordPredicate, RecordProperties, RecordSchema } from '../api/index.ts';
import { check, closedObject, whole } from '../../input/index.ts';
import {
  bytesOrNull,
  contentOf,
  headerEntries,
  isAsymmetric,
  isSummaryOf,
  isWithoutJson,
  kindOf,
  RECORD_PROPERTIES,
  schemaChoice,
  timestampOf,
  type HeaderEntry,
  type Side,
} from '../../operations/target/index.ts';
import {
  allOf,
  bytesComparison,
  contentComparison,
  passes,
  SAME,
  valueComparison,
  type Comparison,
  type Difference,
} from './comparing.ts';
import { isReceived, received, type ReadRecord } from './received.ts';

/** Returns how a record differs from a match; nothing if it matches. */
export type Matcher = (record: ReadRecord) => readonly Difference[] | Promise<readonly Difference[]>;

type Properties = RecordProperties & Readonly<Partial<Record<keyof ReceivedRecord, unknown>>>;
type Check = Comparison<ReadRecord>;

const MATCH = closedObject({}, { ...RECORD_PROPERTIES, partition: v.any(), where: v.any() });

/** The difference of a record that a function has rejected. */
const REJECTED: readonly Difference[] = [{ path: '', actual: false, wanted: true }];

/** By its source, because undefined is also the result of a right function such as `(it) => it.key?.startsWith('a')`. */
function lacksReturn(condition: RecordPredicate): boolean {
  const source = String(condition);
  return source.endsWith('}') && !/\b(return|throw)\b|\[native code\]/.test(source);
}

/** Throws for an invalid match, also if the topic has no records. */
export function matcher(match: RecordMatch, topic: string): Matcher {
  if (isAsymmetric(match)) return (record) => (passes(match, received(record)) ? SAME : REJECTED);
  if (typeof match === 'function') {
    if (types.isGeneratorFunction(match)) throw new Error('a match cannot be a generator function');
    if (lacksReturn(match)) throw new Error('the function of a match has no return, so it would match no record');
    return async (record) => {
      const verdict: unknown = await match(received(record));
      if (verdict === undefined) return [{ path: '', actual: undefined, wanted: match }];
      return verdict ? SAME : REJECTED;
    };
  }
  if (typeof match === 'string' || types.isRegExp(match) || types.isUint8Array(match))
    return matcher({ value: match }, topic);
  check(MATCH, match, 'a match');
  if (!isPlainObject(match) || isWithoutJson(match)) throw new Error(`a match cannot be a ${kindOf(match)}`);
  const wanted = forTopic(match, topic);
  const compare = allOf([
    ...contentChecks('key', wanted.key, wanted.keyBytes),
    ...contentChecks('value', wanted.value, wanted.valueBytes),
    ...schemaChecks('key', wanted.keySchema, topic),
    ...schemaChecks('value', wanted.schema, topic),
    ...headerChecks(wanted),
    ...propertyChecks(wanted),
  ]);
  const { where } = match as { readonly where?: unknown };
  if (where === undefined) return compare;
  if (typeof where !== 'function') throw new Error(`where must be a function, not a ${kindOf(where)}`);
  const condition = matcher(where as RecordPredicate, topic);
  return (record) => {
    const differences = compare(record);
    return differences.length > 0 ? differences : condition(record);
  };
}

/** Compares the records in order. It works in slices, because the brokers of other tests can share the thread. */
export function compareEach(
  records: readonly ReadRecord[],
  compare: Matcher,
  onCompared: (record: ReadRecord, differences: readonly Difference[]) => void,
): Promise<void> | undefined {
  return forEachInSlices(systemClock, records, (record) => {
    const compared = compare(record);
    return 'then' in compared
      ? compared.then((differences) => onCompared(record, differences))
      : onCompared(record, compared);
  });
}

/** A received record matches its copies, which have their own offsets, and in another topic their own timestamps. */
function forTopic(match: Properties, topic: string): Properties {
  if (match.topic === undefined || valueComparison('topic', match.topic)(topic).length === 0)
    return isReceived(match) ? ({ ...match, headerList: match.headerList, offset: undefined } as Properties) : match;
  const { key, keyBytes, value, valueBytes, headers, headerList = [], partition, offset } = match;
  if (offset === undefined || valueBytes === undefined) throw new Error(`the match is for another topic than ${topic}`);
  return {
    key: contentOf(key, keyBytes),
    value: contentOf(value, valueBytes),
    headers: isSummaryOf(headers, headerEntries(headerList)) ? headerList : headers,
    partition,
  } as Properties;
}

function contentChecks(side: Side, content: unknown, bytes: unknown): Check[] {
  const checks: Check[] = [];
  if (isAsymmetric(bytes)) checks.push(receivedCheck(`${side}Bytes`, bytes));
  else if (bytes !== undefined) {
    const compare = bytesComparison(`${side}Bytes`, bytesOrNull(bytes));
    checks.push((record) => compare(record[side]));
    // The text of binary data says less than its bytes.
    if (contentOf(content, bytes) !== content) return checks;
  }
  if (content === undefined) return checks;
  const compare = contentComparison(side, content);
  return [...checks, (record) => compare(record[side], record.decoded?.[side])];
}

/** Without a version, every version of the subject matches. Null has no schema, so it matches too. */
function schemaChecks(side: Side, schema: RecordSchema | undefined, topic: string): Check[] {
  if (schema === undefined) return [];
  const wanted = schemaChoice(schema, topic, side);
  const check: Check = (record) => {
    const { schemaId: id, message = '', versions = [] } = record.decoded?.[side] ?? {};
    const isRegistered =
      'id' in wanted
        ? wanted.id === id
        : versions.some(
            ({ subject, version }) => subject === wanted.subject && version === (wanted.version ?? version),
          );
    const isMessage = wanted.message === undefined || `..${message}`.endsWith(`.${wanted.message}`);
    if (record[side] === null || (isRegistered && isMessage)) return SAME;
    const actual = id && { id, ...versions[0], ...(message !== '' && { message }) };
    return [{ path: `the schema of the ${side}`, actual, wanted }];
  };
  return [check];
}

function headerChecks({ headers, headerList }: Properties): Check[] {
  const all = headerList && headerEntries(headerList);
  const checks = all === undefined ? [] : [headerListCheck(all, () => true)];
  if (headers === undefined || (all !== undefined && isSummaryOf(headers, all))) return checks;
  if (isAsymmetric(headers)) return [...checks, receivedCheck('headers', headers)];
  const entries = headerEntries(headers);
  if (!Array.isArray(headers)) return [...checks, ...entries.map(lastHeaderCheck)];
  const names = new Set(entries.map(([name]) => name));
  return [...checks, headerListCheck(entries, (name) => names.has(name))];
}

/** Undefined requires that the header is missing; null, that it is missing or null. */
function lastHeaderCheck([name, wanted]: HeaderEntry): Check {
  const path = `headers.${name}`;
  const compare = wanted === undefined ? valueComparison(path, wanted) : bytesComparison(path, wanted);
  return ({ headers }) => {
    const header = headers.findLast(({ key }) => key === name);
    if (header !== undefined) return compare(header.value);
    return wanted === undefined || wanted === null ? SAME : [{ path, actual: undefined, wanted }];
  };
}

/** The compared headers must be exactly those of the list, in its order. */
function headerListCheck(wanted: readonly HeaderEntry[], isCompared: (name: string) => boolean): Check {
  const names = valueComparison(
    'header names',
    wanted.map(([name]) => name),
  );
  const values = wanted.map(([name, content]) => bytesComparison(`headers.${name}`, content));
  return (record) => {
    const headers = record.headers.filter(({ key }) => isCompared(key));
    const ofNames = names(headers.map(({ key }) => key));
    return ofNames.length > 0 ? ofNames : values.flatMap((compare, i) => compare(headers[i]?.value ?? null));
  };
}

function receivedCheck(name: keyof ReceivedRecord, wanted: unknown): Check {
  const compare = valueComparison(name, wanted);
  return (record) => compare(received(record)[name]);
}

const NUMBERS = ['partition', 'offset', 'schemaId', 'keySchemaId'] as const;

function propertyChecks(match: Properties): Check[] {
  for (const name of NUMBERS)
    if (match[name] !== undefined && !isAsymmetric(match[name])) check(whole, match[name], name);
  return ([...NUMBERS, 'timestamp', 'decodedKey', 'decodedValue', 'decodeError'] as const).flatMap((name) => {
    const wanted = match[name];
    if (wanted === undefined) return [];
    return receivedCheck(name, name === 'timestamp' && !isAsymmetric(wanted) ? timestampOf(wanted) : wanted);
  });
}
