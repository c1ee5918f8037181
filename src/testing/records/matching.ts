import type { ReceivedRecord, RecordMatch } from '../api/index.ts';
import { ANY, checkProperties, type PropertyTypes } from '../input/checks.ts';

const PROPERTIES: PropertyTypes = {
  key: ANY,
  value: ANY,
  headers: ['object'],
  partition: ['number'],
  // These properties are ignored, so that a received record can be used as a match.
  topic: ANY,
  offset: ANY,
  timestamp: ANY,
  keyBytes: ANY,
  valueBytes: ANY,
};

/** Returns a function that checks whether a record has all properties of `match`. */
export function matcher(match: RecordMatch): (record: ReceivedRecord) => boolean {
  if (typeof match === 'function') return match;
  if (typeof match === 'string' || match instanceof RegExp) return ({ value }) => isText(value, match);
  checkProperties('a match', match, PROPERTIES);
  const { key, value, headers = {}, partition } = match;
  return (record) =>
    (key === undefined || isText(record.key, key)) &&
    (value === undefined || hasValue(record.value, value)) &&
    (partition === undefined || record.partition === partition) &&
    Object.entries(headers).every(([name, wanted]) => isText(record.headers[name] ?? null, wanted));
}

const isText = (text: string | null, wanted: string | RegExp | null): boolean =>
  // Not `test`, which would begin after the previous match of an expression with the flag g.
  wanted instanceof RegExp ? text !== null && text.search(wanted) >= 0 : text === wanted;

function hasValue(text: string | null, wanted: unknown): boolean {
  if (wanted === null || typeof wanted === 'string' || wanted instanceof RegExp) return isText(text, wanted);
  try {
    return contains(JSON.parse(text ?? ''), wanted);
  } catch {
    return false;
  }
}

/** Whether `value` has every property of `wanted`, at any depth. Lists must have the same length. */
function contains(value: unknown, wanted: unknown): boolean {
  if (typeof wanted !== 'object' || wanted === null) return value === wanted;
  if (typeof value !== 'object' || value === null || Array.isArray(value) !== Array.isArray(wanted)) return false;
  if (Array.isArray(value) && Array.isArray(wanted) && value.length !== wanted.length) return false;
  const properties = new Map<string, unknown>(Object.entries(value));
  return Object.entries(wanted).every(([name, each]) => properties.has(name) && contains(properties.get(name), each));
}

export function describeMatch(match: RecordMatch): string {
  if (typeof match === 'function') return 'records that match';
  if (typeof match === 'string' || match instanceof RegExp) return `records with the value ${String(match)}`;
  const text = JSON.stringify(match, (_, value: unknown) => (value instanceof RegExp ? String(value) : value));
  return `records with ${text}`;
}
