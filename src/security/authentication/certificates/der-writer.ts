import { isoTime } from '../../../base/index.ts';
import { DerTag } from '../stores/der.ts';

/** Writes one value of ASN.1 in DER. */
export function der(tag: number, ...content: readonly Buffer[]): Buffer {
  const body = Buffer.concat(content);
  const { length } = body;
  if (length < 0x80) return Buffer.concat([Buffer.from([tag, length]), body]);
  const size = Buffer.from(length.toString(16).padStart(length > 0xffff ? 6 : length > 0xff ? 4 : 2, '0'), 'hex');
  return Buffer.concat([Buffer.from([tag, 0x80 | size.length]), size, body]);
}

export const sequence = (...content: readonly Buffer[]): Buffer => der(DerTag.sequence, ...content);
export const set = (...content: readonly Buffer[]): Buffer => der(DerTag.set, ...content);
export const octetString = (content: Buffer): Buffer => der(DerTag.octetString, content);
export const bitString = (content: Buffer): Buffer => der(DerTag.bitString, Buffer.from([0]), content);
export const text = (content: string): Buffer => der(DerTag.utf8String, Buffer.from(content));
/** A value with a context-specific tag, which contains other values. */
export const tagged = (number: number, ...content: readonly Buffer[]): Buffer => der(0xa0 | number, ...content);

/** A positive integer from its bytes, the most significant first. */
export function integer(bytes: Buffer): Buffer {
  const isNegative = ((bytes[0] as number) & 0x80) !== 0;
  return der(DerTag.integer, isNegative ? Buffer.concat([Buffer.from([0]), bytes]) : bytes);
}

/** An object identifier from its dotted form. */
export function objectId(dotted: string): Buffer {
  const [first = 0, second = 0, ...rest] = dotted.split('.').map(Number);
  const bytes = [40 * first + second, ...rest].flatMap((number) => {
    const digits = [number & 0x7f];
    for (let left = Math.floor(number / 128); left > 0; left = Math.floor(left / 128))
      digits.unshift(0x80 | (left & 0x7f));
    return digits;
  });
  return der(DerTag.objectId, Buffer.from(bytes));
}

/** A time from 2000 to 2049, in seconds. */
export function utcTime(ms: number): Buffer {
  const digits = isoTime(ms).replace(/\D/g, '').slice(2, 14);
  return der(0x17, Buffer.from(`${digits}Z`));
}
