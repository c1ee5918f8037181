/** Converts users' values to the messages of protobufjs. A value is ProtoJSON or a decoded one, and can have dates, bytes and bigints. */
import { instantText } from '../../../base/index.ts';
import protobuf, { type Enum, type Field, type MapField, type Type } from 'protobufjs';
import protojson from 'protobufjs/ext/protojson.js';
import { UNDECODED_BYTES, UNKNOWN_FIELDS } from '../annotated.ts';
import { isSameNumber, numberText, parseExactJson, signedJson, tryExactJson } from '../exact-json.ts';
import {
  bytesOfBase64,
  checkedText,
  decimalBytes,
  decimalText,
  floatOf,
  integerOf,
  misfit,
  writtenScale,
  choicesFor,
} from '../scalars.ts';
import { cached, hasFields, inField, mapValues, setField, withField, type Fields } from './objects.ts';
import { checkFields } from './protobuf-check.ts';
import { FROM_ENTRIES } from './protobuf-maps.ts';
import {
  ANY,
  DECIMAL,
  hasNull,
  hasOwnForm,
  isLong,
  isUnsigned,
  jsonNameOf,
  payloadTypeOf,
  wrappedFieldOf,
} from './protobuf-types.ts';

type Write = (value: unknown) => unknown;

export const toMessage = (type: Type, value: unknown): object => writerOf(type)(value) as object;

/** A function for each type, so that no value waits for a look at the schema. */
const writerOf = cached((type: Type): Write => {
  if (type.fullName === DECIMAL) return decimalWriter(fieldsWriter(type));
  if (!hasOwnForm(type)) return fieldsWriter(type);
  const wrapped = wrappedFieldOf(type);
  return (value) => {
    if (hasFields(value) && Object.hasOwn(value, UNDECODED_BYTES) && Object.keys(value).length === 1)
      return { $unknowns: [checkedBytes(type, value[UNDECODED_BYTES])] };
    if (wrapped !== undefined) return { value: singleWriterOf(wrapped)(value) };
    if (type.fullName === ANY) return anyOf(type, value);
    return protojson.fromJson(type, withDoubles(parseExactJson(signedJson(value))));
  };
});

function checkedBytes(type: Type, base64: unknown): Buffer {
  const bytes = bytesOfBase64(base64);
  checkFields(type, bytes);
  return bytes;
}

/** The numbers of a Struct are doubles. Throws instead of rounding an integer. */
function withDoubles(json: unknown): unknown {
  if (Array.isArray(json)) return json.map(withDoubles);
  if (hasFields(json)) return mapValues(json, withDoubles);
  if (typeof json === 'number' || numberText(json) === undefined) return json;
  const double = floatOf(json, 'double');
  if (typeof json === 'bigint' && BigInt(double) !== json && !isSameNumber(String(double), String(json)))
    throw misfit(json, 'exact as a double; give it as text');
  return double;
}

function anyOf(any: Type, value: unknown): object {
  if (!hasFields(value)) throw misfit(value, 'an object');
  if (Object.keys(value).length === 0) return {};
  const { '@type': given, ...rest } = value;
  if (given === undefined) throw new Error('the field @type is missing');
  const url = inField('@type', () => checkedText(given));
  const names = Object.keys(rest).join();
  if (names === UNDECODED_BYTES) return { type_url: url, value: bytesOfBase64(rest[UNDECODED_BYTES]) };
  const type = payloadTypeOf(any, url);
  if (type === undefined)
    throw new Error(`the schema does not import ${url}: give the payload as "${UNDECODED_BYTES}"`);
  if (hasOwnForm(type) && names !== 'value') throw misfit(value, 'an object with the fields @type and value');
  const bytes = type.encode(toMessage(type, hasOwnForm(type) ? rest['value'] : rest)).finish();
  return { type_url: url.includes('/') ? url : `/${url}`, value: bytes };
}

function decimalWriter(writeFields: Write): Write {
  return (value) => {
    if (hasFields(value) && !('decimal' in value)) return writeFields(value);
    const { decimal, ...rest } = hasFields(value) ? value : { decimal: value };
    const scale = writtenScale(decimal);
    const bytes = decimalBytes(decimal, { scale });
    return writeFields({ precision: decimalText(bytes, 0).replace('-', '').length, ...rest, value: bytes, scale });
  };
}

/** By the name in the schema, and by the JSON name. */
export const fieldsOf = cached((type: Type) => {
  const all = type.fieldsArray.map((field) => ({
    field,
    write: fieldWriter(field),
    isNullable: hasNull(field) && !field.repeated && !field.map,
    rivals: field.partOf?.fieldsArray.filter((each) => each !== field) ?? [],
  }));
  return new Map([
    ...all.map((each) => [jsonNameOf(each.field), each] as const),
    ...all.map((each) => [each.field.name, each] as const),
  ]);
});

function fieldsWriter(type: Type): Write {
  const required = type.fieldsArray.filter((field) => field.required);
  // Such as `constructor`, which must not stand for a missing field.
  const hasNameOfObject = type.fieldsArray.some(({ name }) => name in {});
  let fields: ReturnType<typeof fieldsOf> | undefined;
  return (value) => {
    if (!hasFields(value)) throw misfit(value, 'an object');
    fields ??= fieldsOf(type);
    const message: Record<string, unknown> = hasNameOfObject ? (Object.create(null) as Record<string, unknown>) : {};
    for (const name of Object.keys(value)) {
      const [given, known] = [value[name], fields.get(name)];
      if (given === undefined || (given === null && known?.isNullable === false)) continue;
      if (known === undefined && name !== UNKNOWN_FIELDS)
        throw new Error(
          `${type.fullName.slice(1)} has no field ${name}, only ${choicesFor(name, Object.keys(type.fields))}`,
        );
      try {
        if (known === undefined) message['$unknowns'] = [checkedUnknown(given)];
        else {
          const { field, write, rivals } = known;
          if (name !== field.name && value[field.name] !== undefined)
            throw new Error(`it is also given as ${field.name}`);
          for (const rival of rivals)
            if (message[rival.name] !== undefined) throw new Error(`${rival.name} of the same oneof is set too`);
          message[field.name] = write(given);
        }
      } catch (error) {
        throw withField(name, error);
      }
    }
    for (const { name } of required) if (message[name] === undefined) throw new Error(`the field ${name} is missing`);
    return message;
  };
}

const WITHOUT_FIELDS = new protobuf.Type('Unknown');
const checkedUnknown = (base64: unknown): Buffer => checkedBytes(WITHOUT_FIELDS, base64);

/** A map that the schema declares as repeated entries can also be given in that form. */
export const mapOf = (field: Field, value: unknown): unknown =>
  Array.isArray(value) && field.getOption(FROM_ENTRIES) === true && value.every(hasFields)
    ? Object.fromEntries(value.map(({ key, value }) => [numberText(key) ?? key, value]))
    : value;

function fieldWriter(field: Field): Write {
  const single = singleWriterOf(field);
  if (field.repeated)
    return (value) => {
      if (!Array.isArray(value)) throw misfit(value, 'an array');
      return value.map((each) => single(each ?? null));
    };
  if (!field.map) return single;
  const keyOf = keyWriter((field as unknown as MapField).keyType);
  return (value) => {
    const [given, map] = [mapOf(field, value), {}];
    if (!hasFields(given)) throw misfit(given, 'an object');
    for (const [key, each] of Object.entries(given))
      inField(key, () => setField(map, keyOf(key), single(each ?? null)));
    if (Object.keys(map).length < Object.keys(given).length) throw new Error('a key is there twice');
    return map;
  };
}

function keyWriter(type: string): (key: string) => string {
  if (type === 'string') return checkedText;
  if (type !== 'bool') return (key) => String(integerIn(type, key));
  return (key) => {
    if (key !== 'true' && key !== 'false') throw misfit(key, 'true or false');
    return key;
  };
}

function integerIn(type: string, value: unknown): bigint {
  const [integer, bits] = [integerOf(value), isLong(type) ? 64 : 32];
  const kept = isUnsigned(type) ? BigInt.asUintN(bits, integer) : BigInt.asIntN(bits, integer);
  if (kept !== integer) throw misfit(value, `in the range of ${type}`);
  return integer;
}

function integerWriter(type: string): Write {
  const highest = isLong(type) ? Number.MAX_SAFE_INTEGER : 2 ** 31 - 1;
  const lowest = isUnsigned(type) ? 0 : -highest;
  return (value) => {
    if (Number.isInteger(value) && (value as number) >= lowest && (value as number) <= highest)
      return (value as number) + 0;
    const integer = integerIn(type, value);
    if (!isLong(type)) return Number(integer);
    return new protobuf.util.LongBits(Number(BigInt.asIntN(32, integer)), Number(integer >> 32n)).toLong(
      isUnsigned(type),
    );
  };
}

function enumWriter(field: Field, { values, valuesById, _features }: Enum & { _features?: Fields }): Write {
  return (value) => {
    if (typeof value === 'string' && Object.hasOwn(values, value)) return values[value];
    if (value === null && hasNull(field)) return 0;
    const isNumber = typeof value === 'number' && (value | 0) === value;
    if (isNumber && (_features?.['enum_type'] !== 'CLOSED' || value in valuesById)) return value + 0;
    throw misfit(value, `one of ${choicesFor(value, Object.keys(values))}`);
  };
}

export const singleWriterOf = cached((field: Field): Write => {
  const { resolvedType, type } = field;
  if (resolvedType instanceof protobuf.Type) return (value) => writerOf(resolvedType)(value);
  if (resolvedType !== null) return enumWriter(field, resolvedType);
  if (type === 'bytes') return bytesOfBase64;
  if (type === 'string')
    return (value) => checkedText(typeof value === 'object' ? (instantText(value) ?? value) : value);
  if (type === 'float' || type === 'double')
    return (value) => floatOf(typeof value === 'string' ? (tryExactJson(value) ?? value) : value, type);
  if (type !== 'bool') return integerWriter(type);
  return (value) => {
    if (typeof value !== 'boolean') throw misfit(value, 'true or false');
    return value;
  };
});
