/** The logical types of the Avro specification 1.12, as text for people. */
import avsc from 'avsc';
import { isoTime } from '../../../base/index.ts';
import { decimalBytes, decimalText, isUuid, misfit, writtenScale } from '../scalars.ts';
import { checkedTime, hasTimeZone, nanosecondsOf } from '../times.ts';
import type { Definition } from './avro-types.ts';
import { attempt, cached } from './objects.ts';

interface Logical<Raw> {
  /** Undefined if the value has no text, such as a time after the year 9999. */
  print(raw: Raw, definition: Definition): string | undefined;
  /** Throws if the value is not the text of this type. */
  read(value: unknown, definition: Definition): Raw;
}

const MS = 1_000_000n;
const DAY_MS = 86_400_000;
/** The years 0000 to 9999, ms since 1970. */
const [FIRST_MS, END_MS] = [-62_167_219_200_000, 253_402_300_800_000];

/** @param unit in nanoseconds */
function timeType(kind: 'date' | 'time' | 'timestamp' | 'local', unit: bigint): Logical<number | bigint> {
  const [first, end] = kind === 'time' ? [0, DAY_MS] : [FIRST_MS, END_MS];
  const digitsBelowMs = String(MS / unit).length - 1;
  return {
    print(raw) {
      const below = unit >= MS ? 0n : ((BigInt(raw) % (MS / unit)) + MS / unit) % (MS / unit);
      const ms = unit >= MS ? Number(raw) * Number(unit / MS) : Number(((BigInt(raw) - below) * unit) / MS);
      if (ms < first || ms >= end) return undefined;
      if (kind === 'date') return isoTime(ms).slice(0, 10);
      const rest = unit >= MS ? '' : String(below).padStart(digitsBelowMs, '0');
      return isoTime(ms).slice(kind === 'time' ? 11 : 0, -1) + rest + (kind === 'timestamp' ? 'Z' : '');
    },
    read(value, { logicalType }) {
      const text = String(value);
      const isLocal = kind === 'time' || kind === 'local';
      const exact = nanosecondsOf(text);
      const isWhole =
        exact !== undefined && /^\d{4}-/.test(text) !== (kind === 'time') && hasTimeZone(text) !== isLocal;
      if (isLocal && !isWhole)
        throw misfit(value, `a ${logicalType}, such as ${kind === 'time' ? '' : '2026-01-31T'}12:00:00 without a zone`);
      const nanoseconds = isWhole ? exact : BigInt(checkedTime(text)) * MS;
      if (nanoseconds % unit !== 0n || (isWhole ? /\.\d{9}0*[1-9]/ : /\.\d{3}0*[1-9]/).test(text))
        throw misfit(value, `a ${logicalType} without rounding`);
      return nanoseconds / unit;
    },
  };
}

/** By the logical type and the type that it needs. */
const TIMES = new Map([
  ['date int', timeType('date', BigInt(DAY_MS) * MS)],
  ['time-millis int', timeType('time', MS)],
  ['time-micros long', timeType('time', 1_000n)],
  ...Object.entries({ millis: MS, micros: 1_000n, nanos: 1n }).flatMap(([name, unit]) => [
    [`timestamp-${name} long`, timeType('timestamp', unit)] as const,
    [`local-timestamp-${name} long`, timeType('local', unit)] as const,
  ]),
]);

export function checkedUuid(value: unknown): string {
  if (typeof value === 'string' && isUuid(value)) return value;
  throw misfit(value, 'a uuid, such as 123e4567-e89b-12d3-a456-426614174000');
}

const UUID: Logical<Buffer> = {
  print: (bytes) => bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  read: (value) => Buffer.from(checkedUuid(value).replaceAll('-', ''), 'hex'),
};

const DECIMAL: Logical<Buffer> = {
  print: (bytes, { scale = 0 }) => decimalText(bytes, scale),
  read: (value, { precision, scale = 0, size }) => decimalBytes(value, { precision, scale, size }),
};

/** The content of the bytes of a big-decimal (org.apache.avro.Conversions.BigDecimalConversion). */
const SCALED = avsc.Type.forSchema({
  type: 'record',
  name: 'Scaled',
  fields: [
    { name: 'unscaled', type: 'bytes' },
    { name: 'scale', type: 'int' },
  ],
});

/** Each value has its own scale. A negative one is an exponent: `12e3`. */
const BIG_DECIMAL: Logical<Buffer> = {
  print: (bytes) =>
    attempt(() => {
      const { unscaled, scale } = SCALED.fromBuffer(bytes) as { unscaled: Buffer; scale: number };
      return scale < 0 ? `${decimalText(unscaled, 0)}e${-scale}` : decimalText(unscaled, scale);
    }),
  read(value) {
    const [, digits, exponent] = /^(-?\d+)e(\d{1,9})$/.exec(typeof value === 'string' ? value : '') ?? [];
    const scale = digits === undefined ? writtenScale(value) : 0;
    return SCALED.toBuffer({
      unscaled: decimalBytes(digits ?? value, { scale }),
      scale: scale - Number(exponent ?? 0),
    });
  },
};

const ISO_DURATION =
  /^P(?=.)(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?=.)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)(?:\.(\d{1,3})0*)?S)?)?$/;

/** Months, days and milliseconds, each of 32 bits. */
const DURATION: Logical<Buffer> = {
  print: (bytes) =>
    `P${bytes.readUInt32LE(0)}M${bytes.readUInt32LE(4)}DT${(bytes.readUInt32LE(8) / 1_000).toFixed(3)}S`,
  read(value) {
    const found = ISO_DURATION.exec(typeof value === 'string' ? value : '');
    const part = (at: number): number => Number(found?.[at] ?? 0);
    const ms = ((part(5) * 60 + part(6)) * 60 + part(7)) * 1_000 + Number((found?.[8] ?? '').padEnd(3, '0'));
    const counts = [part(1) * 12 + part(2), part(3) * 7 + part(4), ms];
    if (found === null || Math.max(...counts) >= 2 ** 32) throw misfit(value, 'a duration, such as P1M2DT3.500S');
    const bytes = Buffer.alloc(12);
    counts.forEach((count, at) => bytes.writeUInt32LE(count, 4 * at));
    return bytes;
  },
};

const BINARY = new Map([
  ['big-decimal', BIG_DECIMAL],
  ['uuid 16', UUID],
  ['duration 12', DURATION],
]);

/** As the specification demands, a logical type on another type than its own is ignored. */
export const timeTypeOf = cached(({ logicalType, type }: Definition) => TIMES.get(`${logicalType} ${String(type)}`));

export const binaryTypeOf = cached(({ logicalType = '', type, size }: Definition) => {
  if (type !== 'bytes' && type !== 'fixed') return undefined;
  return logicalType === 'decimal' ? DECIMAL : BINARY.get(type === 'bytes' ? logicalType : `${logicalType} ${size}`);
});
