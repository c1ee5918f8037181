/** Finds a match that selects nothing only because the topic has another encoding, such as the text `7` for a 4-byte integer. */
import { types } from 'node:util';
import { isReadable } from '../../base/index.ts';
import { exactJson, numberText, parseExactJson } from '../../schemas/serde/index.ts';
import type { Difference } from './comparing.ts';
import { show } from './describing.ts';
import type { ReadRecord } from './received.ts';
import { isAsymmetric } from '../../operations/target/index.ts';

/** The paths of a whole key, value or header. */
const WHOLE = /^(?:(key|value)(?:Bytes)?$|headers\.)/;

/** What bytes can stand for, as text: a number of Kafka's serializers, or JSON without its quotes and spaces. */
function readings(bytes: Buffer): string[] {
  if (isReadable(bytes)) return [plainText(bytes.toString())];
  if (bytes.length === 2) return [String(bytes.readInt16BE())];
  if (bytes.length === 4) return [bytes.readInt32BE(), bytes.readFloatBE()].map(String);
  return bytes.length === 8 ? [bytes.readBigInt64BE(), bytes.readDoubleBE()].map(String) : [];
}

function plainText(text: string): string {
  try {
    const json = /^[[{"]/.test(text) ? parseExactJson(text) : text;
    return typeof json === 'string' ? json : exactJson(json);
  } catch {
    return text;
  }
}

/** Undefined for null and for conditions, which do not depend on an encoding. */
function wantedBytes(wanted: unknown): Buffer | undefined {
  if (wanted === undefined || wanted === null || types.isRegExp(wanted) || isAsymmetric(wanted)) return undefined;
  if (types.isUint8Array(wanted)) return Buffer.from(wanted);
  return Buffer.from(typeof wanted === 'string' ? wanted : exactJson(wanted));
}

const isQuoted = (text: unknown, number: unknown): boolean => typeof text === 'string' && text === numberText(number);

/** `same` if both sides stand for the same, `binary` if text or JSON was compared with binary data, or a pattern with a number. */
function mismatchOf({ decoded }: ReadRecord, { path, actual, wanted }: Difference): 'same' | 'binary' | undefined {
  if (isQuoted(actual, wanted) || isQuoted(wanted, actual)) return 'same';
  if (types.isRegExp(wanted) && numberText(actual) !== undefined) return 'binary';
  const whole = WHOLE.exec(path);
  if (whole === null || (whole[1] !== undefined && decoded?.[whole[1] as 'key' | 'value'] !== undefined))
    return undefined;
  // A string is the content of a JSON string.
  const stored = typeof actual === 'string' ? Buffer.from(JSON.stringify(actual)) : actual;
  if (!Buffer.isBuffer(stored)) return undefined;
  const expected = wantedBytes(wanted);
  if (expected === undefined) return undefined;
  const meant = readings(expected);
  if (readings(stored).some((reading) => meant.includes(reading))) return 'same';
  return !types.isUint8Array(wanted) && isReadable(expected) && !isReadable(stored) ? 'binary' : undefined;
}

/** Watches the comparisons of one match. */
export class WrongEncoding {
  #hasMatched = false;
  /** The paths at which some record has text or a schema. Binary data beside that is a bad record, not the topic's encoding. */
  readonly #readable = new Set<string>();
  /** The first record that differs only in its encoding, for each set of paths with binary data. */
  readonly #suspects = new Map<string, { readonly binary: readonly string[]; readonly text: string }>();

  add(record: ReadRecord, differences: readonly Difference[]): void {
    const [first] = differences;
    this.#hasMatched ||= first === undefined;
    if (first === undefined || this.#hasMatched) return;
    this.#note('key', record.key, record.decoded?.key !== undefined);
    this.#note('value', record.value, record.decoded?.value !== undefined);
    for (const { key, value } of record.headers) this.#note(`headers.${key}`, value, false);
    for (const { path, actual, wanted } of differences)
      if (types.isRegExp(wanted) && typeof actual === 'string') this.#readable.add(path);
    const binary: string[] = [];
    for (const difference of differences) {
      const mismatch = mismatchOf(record, difference);
      if (mismatch === undefined) return;
      if (mismatch === 'binary') binary.push(difference.path);
    }
    if (this.#suspects.has(binary.join())) return;
    const place = `partition ${record.partition}, offset ${record.offset}`;
    const text = `at ${place}, ${first.path} is ${show(first.actual)}, and the match has ${show(first.wanted)}`;
    this.#suspects.set(binary.join(), { binary, text });
  }

  /** The reason to doubt that no record matches. */
  describe(): string | undefined {
    const suspect = [...this.#suspects.values()].find(({ binary }) => !binary.some((path) => this.#readable.has(path)));
    if (suspect === undefined || this.#hasMatched) return undefined;
    return `The records have another encoding than the match: ${suspect.text}. Match the stored bytes, with the serializer of the application or a function`;
  }

  #note(path: string, bytes: Buffer | null, isDecoded: boolean): void {
    if (bytes !== null && bytes.length > 0 && !this.#readable.has(path) && (isDecoded || isReadable(bytes)))
      this.#readable.add(path);
  }
}
