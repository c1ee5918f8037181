/** Splits a line into headers, key and value (Kafka's LineMessageReader). */
import type { ProducerRecord } from '../../../client/index.ts';
import type { Properties } from '../../../config/index.ts';
import { compileJavaPattern, type JavaPattern } from '../../../adapters/regex/index.ts';
import type { RecordHeader } from '../../../wire/records/index.ts';
import { fail } from '../failures.ts';
import { isTrue, split } from '../java/text.ts';

export const READER_PROPERTIES = [
  'parse.key',
  'key.separator',
  'parse.headers',
  'headers.delimiter',
  'headers.separator',
  'headers.key.separator',
  'null.marker',
  'ignore.error',
];

const refuse = (message: string): never => fail(message, 'org.apache.kafka.common.KafkaException');

export class LineReader {
  readonly topic: string;
  /** Undefined if lines do not have that part. */
  readonly #afterHeaders: Buffer | undefined;
  readonly #afterKey: Buffer | undefined;
  readonly #betweenHeaders: JavaPattern | undefined;
  readonly #afterHeaderKey: string;
  readonly #nullMarker: Buffer | undefined;
  readonly #ignoresErrors: boolean;
  #number = 0;

  constructor(topic: string, properties: Properties) {
    const {
      'key.separator': afterKey = '\t',
      'headers.delimiter': afterHeaders = '\t',
      'headers.separator': betweenHeaders = ',',
      'headers.key.separator': afterHeaderKey = ':',
      'null.marker': nullMarker,
    } = Object.fromEntries(properties);
    if (new Set([afterHeaders, betweenHeaders, afterHeaderKey, nullMarker]).size < 4)
      refuse('headers.delimiter, headers.separator, headers.key.separator and null.marker must all differ');
    if (afterKey === nullMarker) refuse('key.separator and null.marker must differ');
    const pattern = betweenHeaders === ',' ? undefined : compileJavaPattern(betweenHeaders);
    this.topic = topic;
    this.#afterHeaders = isTrue(properties.get('parse.headers')) ? Buffer.from(afterHeaders) : undefined;
    this.#afterKey = isTrue(properties.get('parse.key')) ? Buffer.from(afterKey) : undefined;
    this.#betweenHeaders =
      typeof pattern === 'string' ? refuse(`headers.separator is not a regular expression: ${pattern}`) : pattern;
    this.#afterHeaderKey = afterHeaderKey;
    this.#nullMarker = nullMarker === undefined ? undefined : Buffer.from(nullMarker);
    this.#ignoresErrors = isTrue(properties.get('ignore.error'));
  }

  /** The number of the last line that was read, from 1. */
  get lineNumber(): number {
    return this.#number;
  }

  /** Throws ScriptError for a line without a separator. */
  read(line: Buffer): ProducerRecord {
    this.#number++;
    const headers = this.#part(line, 0, this.#afterHeaders, 'headers delimiter');
    const key = this.#part(line, headers?.next ?? 0, this.#afterKey, 'key separator');
    const valueStart = (key ?? headers)?.next;
    return {
      topic: this.topic,
      key: key?.bytes ?? null,
      value: this.#orNull(valueStart === undefined ? line : line.subarray(valueStart)),
      headers: headers?.bytes ? this.#headers(headers.bytes.toString()) : undefined,
    };
  }

  #part(
    line: Buffer,
    start: number,
    separator: Buffer | undefined,
    name: string,
  ): { bytes: Buffer | null; next: number } | undefined {
    if (separator === undefined) return undefined;
    const end = line.indexOf(separator, start);
    if (end !== -1) return { bytes: this.#orNull(line.subarray(start, end)), next: end + separator.length };
    return this.#ignoresErrors
      ? undefined
      : refuse(`No ${name} found on line number ${this.#number}: '${line.toString('utf8', 0, 200)}'`);
  }

  #headers(text: string): RecordHeader[] {
    const pairs =
      this.#betweenHeaders === undefined ? split(text, ',') : split(this.#betweenHeaders.replaceAll(text, '\n'), '\n');
    return pairs.map((pair) => {
      const end = pair.indexOf(this.#afterHeaderKey);
      if (end === -1)
        return this.#ignoresErrors
          ? { key: pair, value: null }
          : refuse(`No header key separator found in pair '${pair}' on line number ${this.#number}`);
      const key = pair.slice(0, end);
      if (key === this.#nullMarker?.toString())
        refuse(`A header key on line number ${this.#number} is the null marker`);
      return { key, value: this.#orNull(Buffer.from(pair.slice(end + this.#afterHeaderKey.length))) };
    });
  }

  #orNull(bytes: Buffer): Buffer | null {
    return this.#nullMarker?.equals(bytes) === true ? null : bytes;
  }
}
