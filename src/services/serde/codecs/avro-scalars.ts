/** Converts the values of Avro's types that contain no other types, with their logical types. */
import { types } from 'node:util';
import { numberText } from '../exact-json.ts';
import { bytesOfBase64, decimalBytes, decimalOf, decimalText, floatValue, misfit, narrowed } from '../scalars.ts';
import { checkedTime } from '../times.ts';
import { isShortLong, nameAt, type Definition } from './avro-types.ts';

/** Nanoseconds in the unit of each logical type that is a point in time. */
const TIME_UNITS: ReadonlyMap<string | undefined, bigint> = new Map([
  ['date', 86_400_000_000_000n],
  ['timestamp-millis', 1_000_000n],
  ['timestamp-micros', 1_000n],
  ['timestamp-nanos', 1n],
]);

function nanosecondsOf(time: string): bigint {
  const belowMs = /:\d\d\.\d{3}(\d{1,6})/.exec(time)?.[1] ?? '';
  return BigInt(checkedTime(time)) * 1_000_000n + BigInt(belowMs.padEnd(6, '0'));
}

function integerOf(value: unknown, { logicalType }: Definition): bigint {
  if (Number.isSafeInteger(value)) return BigInt(value as number);
  const unit = TIME_UNITS.get(logicalType);
  const time = types.isDate(value) ? value.toISOString() : value;
  if (unit !== undefined && typeof time === 'string' && !/^-?\d+$/.test(time)) {
    const nanoseconds = nanosecondsOf(time);
    if (nanoseconds % unit !== 0n) throw misfit(value, `a ${logicalType ?? ''} without rounding`);
    return nanoseconds / unit;
  }
  const { unscaled, scale } = decimalOf(value);
  if (scale > 0) throw misfit(value, 'an integer');
  return unscaled;
}

function floatOf(value: unknown, { type }: Definition): number {
  // As text, -0 would become 0 too.
  if (typeof value === 'number' && Number.isFinite(Math.fround(value))) return value + 0;
  const isSpecial = /^(NaN|-?Infinity)$/.test(
    typeof value === 'string' || typeof value === 'number' ? String(value) : '',
  );
  if (isSpecial) return Number(value);
  const number = Number(numberText(value));
  if (!Number.isFinite(type === 'float' ? Math.fround(number) : number)) throw misfit(value, `a ${String(type)}`);
  return number;
}

function bytesOf(value: unknown, { logicalType, precision, scale = 0, size }: Definition): Buffer {
  const isDecimal = logicalType === 'decimal' && !types.isUint8Array(value);
  const bytes = isDecimal ? decimalBytes(value, { precision, scale, size }) : bytesOfBase64(value);
  if (size !== undefined && bytes.length !== size) throw misfit(value, `${size} bytes long`);
  return bytes;
}

/** Converts a user's value to that of avsc. */
export function scalarToAvro(definition: Definition, value: unknown): unknown {
  const { type, symbols = [] } = definition;
  switch (type) {
    case 'int':
    case 'long': {
      if (type === 'int' ? typeof value === 'number' && (value | 0) === value : isShortLong(value))
        return (value as number) + 0;
      const integer = integerOf(value, definition);
      if (BigInt.asIntN(type === 'int' ? 32 : 64, integer) !== integer) throw misfit(value, `in the range of ${type}`);
      return type === 'int' ? Number(integer) : integer;
    }
    case 'float':
    case 'double':
      return floatOf(value, definition);
    case 'bytes':
    case 'fixed':
      return bytesOf(value, definition);
    case 'enum':
      if (!symbols.includes(value as string)) throw misfit(value, `one of ${symbols.join(', ')}`);
      return nameAt(symbols.indexOf(value as string));
    default:
      if (type === 'string' && types.isDate(value)) return value.toISOString();
      if (type !== (value === null ? 'null' : typeof value)) throw misfit(value, `of type ${String(type)}`);
      return value;
  }
}

export function scalarFromAvro({ type, logicalType, scale = 0, symbols }: Definition, value: unknown): unknown {
  if (type === 'enum') return symbols?.[Number((value as string).slice(1))];
  if (typeof value === 'bigint') return narrowed(value);
  if (type === 'float' || type === 'double') return floatValue(value as number, type);
  if (!Buffer.isBuffer(value)) return value;
  return logicalType === 'decimal' ? decimalText(value, scale) : value.toString('base64');
}
