/** Converts the values of Avro's types that contain no other types. */
import { types } from 'node:util';
import { instantText } from '../../../base/index.ts';
import {
  bytesOfBase64,
  checkedText,
  choicesFor,
  floatOf,
  floatValue,
  integerOf,
  misfit,
  narrowed,
} from '../scalars.ts';
import { binaryTypeOf, checkedUuid, timeTypeOf } from './avro-logical.ts';
import { isShortLong, nameAt, type Definition } from './avro-types.ts';
import { attempt } from './objects.ts';

/**
 * `standard` is Avro's JSON encoding: every union names its branch, and bytes are characters up to U+00FF. The `default` of a field has
 * such bytes too, but belongs to the first branch that it fits.
 */
export type Form = 'plain' | 'standard' | 'default';
export type Convert = (value: unknown, form: Form) => unknown;

export const isTimeText = (value: unknown): boolean =>
  typeof value === 'string' ? !/^-?\d+$/.test(value) : instantText(value) !== undefined;

const textOfDate = (value: unknown): unknown => instantText(value) ?? value;

/** Such as `20260201` and `20260201120000`. */
const COMPACT_DATE = /^(19|20)\d\d(0[1-9]|1[0-2])(0[1-9]|[12]\d|3[01])(\d{6})?$/;

function integerWriter(definition: Definition): Convert {
  const [time, isInt] = [timeTypeOf(definition), definition.type === 'int'];
  return (value) => {
    if (isInt ? typeof value === 'number' && (value | 0) === value : isShortLong(value)) return (value as number) + 0;
    // Only a long needs quotes around its digits.
    if (time && typeof value === 'string' && !isTimeText(value) && (isInt || COMPACT_DATE.test(value)))
      throw misfit(
        value,
        `a ${definition.logicalType}: write it like ${time.print(0, definition)}, or as a number without quotes`,
      );
    const integer = time && isTimeText(value) ? BigInt(time.read(textOfDate(value), definition)) : integerOf(value);
    if (BigInt.asIntN(isInt ? 32 : 64, integer) !== integer)
      throw misfit(value, `in the range of ${isInt ? 'int' : 'long'}`);
    return isShortLong(Number(integer)) ? Number(integer) : integer;
  };
}

const latin1Of = (value: unknown): Buffer | undefined =>
  typeof value === 'string' && !/[^\0-\xff]/.test(value) ? Buffer.from(value, 'latin1') : undefined;

/** Text that someone may have typed, such as `12,50` or `n/a`. It is not taken for the bytes of a logical type. */
const TYPED = /^[\s -~\xa3\xa5]*$/;

function bytesOf(value: unknown, definition: Definition, form: Form): Buffer {
  const logical = binaryTypeOf(definition);
  if (form !== 'plain' && typeof value === 'string') {
    const bytes = latin1Of(value);
    if (bytes === undefined) throw misfit(value, 'bytes, which are characters up to U+00FF');
    return bytes;
  }
  if (logical === undefined || types.isUint8Array(value)) return bytesOfBase64(value);
  try {
    return logical.read(value, definition);
  } catch (error) {
    const { logicalType, size } = definition;
    const textOf = (bytes: Buffer | undefined): string | undefined =>
      bytes?.length && bytes.length === (size ?? bytes.length) ? logical.print(bytes, definition) : undefined;
    const base64 = logicalType === 'decimal' ? undefined : attempt(() => bytesOfBase64(value));
    if (base64 !== undefined && textOf(base64) !== undefined) return base64;
    const [bytes, text] = [latin1Of(value), textOf(latin1Of(value))];
    if (bytes !== undefined && text !== undefined && !TYPED.test(value as string)) return bytes;
    if (text !== undefined && !/\d/.test(value as string))
      (error as Error).message += `; if it is Avro's JSON form of ${text}, write "${text}"`;
    throw error;
  }
}

/** Converts a user's value to that of avsc. */
export function scalarWriter(definition: Definition): Convert {
  const { type, logicalType, size, symbols = [] } = definition;
  switch (type) {
    case 'int':
    case 'long':
      return integerWriter(definition);
    case 'float':
    case 'double':
      return (value) => floatOf(value, type);
    case 'bytes':
    case 'fixed':
      return (value, form) => {
        const bytes = bytesOf(value, definition, form);
        if (size !== undefined && bytes.length !== size) throw misfit(value, `${size} bytes long`);
        return bytes;
      };
    case 'enum':
      return (value) => {
        if (!symbols.includes(value as string)) throw misfit(value, `one of ${choicesFor(value, symbols)}`);
        return nameAt(symbols.indexOf(value as string));
      };
    case 'string':
      if (logicalType === 'uuid') return (value, form) => (form === 'default' ? checkedText : checkedUuid)(value);
      return (value) => checkedText(typeof value === 'string' ? value : textOfDate(value));
    default:
      return (value) => {
        if (type !== (value === null ? 'null' : typeof value)) throw misfit(value, `of type ${String(type)}`);
        return value;
      };
  }
}

/** The reverse of `scalarWriter`. */
export function scalarReader(definition: Definition): Convert {
  const { type, symbols } = definition;
  const [time, binary] = [timeTypeOf(definition), binaryTypeOf(definition)];
  if (type === 'enum') return (value) => symbols?.[Number((value as string).slice(1))];
  if (type === 'float' || type === 'double') return (value) => floatValue(value as number, type);
  if (type === 'bytes' || type === 'fixed')
    return (value, form) =>
      form === 'plain'
        ? (binary?.print(value as Buffer, definition) ?? (value as Buffer).toString('base64'))
        : (value as Buffer).toString('latin1');
  if (type !== 'int' && type !== 'long') return (value) => value;
  return (value, form) =>
    (form === 'plain' ? time?.print(value as number, definition) : undefined) ??
    (typeof value === 'bigint' ? narrowed(value) : value);
}
