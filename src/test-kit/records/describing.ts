/** The text of failed expectations. */
import { types } from 'node:util';
import { andMore, isText } from '../../base/index.ts';
import { isPlainObject, numberText } from '../../schemas/serde/index.ts';
import type { ReceivedRecord, RecordMatch } from '../api/index.ts';
import type { Difference } from './comparing.ts';
import { received, type ReadRecord } from './received.ts';
import { isAsymmetric } from '../../operations/target/index.ts';

const MAX_CHARACTERS = 200;
const MAX_PARTS = 20;
const MAX_DEPTH = 5;
const SHOWN_RECORDS = 3;
const SHOWN_DIFFERENCES = 5;

/** Like JSON, but short, and for every value. It contains no control characters. */
export function show(value: unknown, depth = 0): string {
  const text = depth > MAX_DEPTH ? '…' : showWhole(value, (part) => show(part, depth + 1));
  return text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}…` : text;
}

function showWhole(value: unknown, showPart: (part: unknown) => string): string {
  const some = <T>(parts: readonly T[], each: (part: T) => string): string =>
    parts.slice(0, MAX_PARTS).map(each).join() + (parts.length > MAX_PARTS ? ',…' : '');
  if (value === undefined) return 'missing';
  if (types.isRegExp(value)) return String(value);
  if (types.isUint8Array(value)) {
    const bytes = Buffer.from(value.subarray(0, 4 * MAX_CHARACTERS));
    return isText(bytes) ? show(bytes.toString()) : `0x${bytes.toString('hex')}`;
  }
  if (typeof value === 'function') return value.name;
  if (isAsymmetric(value)) {
    if ('description' in value) return String(value.description);
    const { inverse, sample } = value as { inverse?: boolean; sample?: unknown };
    return `${inverse === true ? 'not ' : ''}${value.constructor.name}(${sample === undefined ? '' : showPart(sample)})`;
  }
  if (Array.isArray(value)) return `[${some(value, showPart)}]`;
  if (isPlainObject(value)) {
    const given = Object.entries(value).filter(([, part]) => part !== undefined);
    return `{${some(given, ([name, part]) => `${show(name)}:${showPart(part)}`)}}`;
  }
  return (
    numberText(value) ??
    JSON.stringify(value).replace(/\p{Cc}/gu, (control) => `\\u00${control.charCodeAt(0).toString(16)}`)
  );
}

/** The words after "records". */
export function describeMatch(match: RecordMatch): string {
  if (typeof match === 'function') return 'that match';
  if (typeof match === 'string') return `with the value ${show(match).replace(/^"(.+)"$/, '$1')}`;
  return types.isRegExp(match) || types.isUint8Array(match) ? `with the value ${show(match)}` : `with ${show(match)}`;
}

function describeRecord(record: ReceivedRecord): string {
  const {
    partition,
    offset,
    keyBytes,
    valueBytes,
    decodedKey = keyBytes,
    decodedValue = valueBytes,
    headers,
    decodeError,
  } = record;
  // JSON is easier to read without a second layer of quotes.
  const isJson = decodedValue === valueBytes && /^\{\P{Cc}{0,200}$/u.test(record.value ?? '');
  const parts = [
    ...(keyBytes === null ? [] : [`key ${show(decodedKey)}`]),
    `value ${isJson ? (record.value ?? '') : show(decodedValue)}`,
    ...(Object.keys(headers).length === 0 ? [] : [`headers ${show(headers)}`]),
    ...(decodeError === undefined ? [] : [`not decoded: ${show(decodeError)}`]),
  ];
  return `\n  partition ${partition}, offset ${offset}: ${parts.join(', ')}`;
}

/** One line for each of the first records. */
export function describeRecords<T>(records: readonly T[], convert: (record: T) => ReceivedRecord): string {
  const shown = records.slice(0, 2 * SHOWN_RECORDS).map((record) => describeRecord(convert(record)));
  return shown.join('') + (records.length > shown.length ? `\n  ${andMore(records.length - shown.length)}` : '');
}

/** From 0 to 1: the share of two texts that is neither a common start nor a common end. */
function textDistance(one: string, other: string): number {
  const shorter = Math.min(one.length, other.length);
  let start = 0;
  let end = 0;
  while (start < shorter && one[start] === other[start]) start++;
  while (start + end < shorter && one.at(-1 - end) === other.at(-1 - end)) end++;
  return 1 - (start + end) / Math.max(1, one.length, other.length);
}

/** A wrong field counts 1 to 2; a missing object counts more than all its fields. */
function distanceOf({ actual, wanted }: Difference): number {
  if (typeof wanted === 'object' && isPlainObject(wanted) && !isAsymmetric(wanted))
    return 1 + 2 * Object.keys(wanted).length;
  const textOf = (value: unknown): string =>
    typeof value === 'string' || Buffer.isBuffer(value) ? value.toString() : (numberText(value) ?? '');
  return 1 + textDistance(textOf(actual), textOf(wanted));
}

/** Keeps the records that differ least from a match; of equally near ones, the last. */
export class NearestRecords {
  readonly #nearest: { record: ReadRecord; differences: readonly Difference[]; distance: number }[] = [];

  add(record: ReadRecord, differences: readonly Difference[]): void {
    const distance = differences.reduce((sum, each) => sum + distanceOf(each), 0);
    const at = this.#nearest.findLastIndex((other) => other.distance < distance) + 1;
    if (at === SHOWN_RECORDS) return;
    this.#nearest.splice(at, 0, { record, differences, distance });
    if (this.#nearest.length > SHOWN_RECORDS) this.#nearest.pop();
  }

  describe(): string {
    const lines = this.#nearest.flatMap(({ record, differences }) => [
      describeRecord(received(record)),
      ...(differences.length === 0 ? ['\n    matches, but is out of order or serves another match'] : []),
      ...differences
        .filter(({ path }) => path !== '')
        .slice(0, SHOWN_DIFFERENCES)
        .map(({ path, actual, wanted }) => `\n    ${path} is ${show(actual)}, expected ${show(wanted)}`),
    ]);
    return lines.length === 0 ? '' : `\nThe nearest records:${lines.join('')}`;
  }
}
