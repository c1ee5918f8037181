/** The files that a Protobuf schema can import without a reference. */
import protobuf, { type INamespace, type NamespaceBase, type Root } from 'protobufjs';
import api from 'protobufjs/google/protobuf/api.json' with { type: 'json' };
import descriptor from 'protobufjs/google/protobuf/descriptor.json' with { type: 'json' };
import sourceContext from 'protobufjs/google/protobuf/source_context.json' with { type: 'json' };
import types from 'protobufjs/google/protobuf/type.json' with { type: 'json' };
import { withoutGroupsInOneofs } from './protobuf-groups.ts';

const enumOf = (name: string, values: string): string =>
  `enum ${name} { ${values
    .split(' ')
    .map((value, i) => `${value} = ${i};`)
    .join(' ')} }`;

/** A message whose fields have the numbers 1, 2, 3 and so on. */
const messageOf = (name: string, fields: string, rest = ''): string =>
  `message ${name} { ${fields
    .split(', ')
    .map((field, i) => `${field} = ${i + 1};`)
    .join(' ')} ${rest} }`;

const DATE = 'int32 year, int32 month, int32 day';
const TIME = 'int32 hours, int32 minutes, int32 seconds, int32 nanos';

/** The files that protobufjs does not have. The package of each is its folder. */
const FILES: Readonly<Record<string, string>> = {
  // It only declares options, which protobufjs does not resolve.
  'confluent/meta': '',
  'confluent/type/decimal': messageOf('Decimal', 'bytes value, uint32 precision, int32 scale'),
  'confluent/type/variant': messageOf('Variant', 'bytes metadata, bytes value'),
  'google/type/calendar_period': enumOf(
    'CalendarPeriod',
    'CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR',
  ),
  'google/type/color': `import "google/protobuf/wrappers.proto";
    ${messageOf('Color', 'float red, float green, float blue, google.protobuf.FloatValue alpha')}`,
  'google/type/date': messageOf('Date', DATE),
  'google/type/datetime': `import "google/protobuf/duration.proto"; ${messageOf('TimeZone', 'string id, string version')}
    ${messageOf('DateTime', `${DATE}, ${TIME}`, 'oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }')}`,
  'google/type/dayofweek': enumOf(
    'DayOfWeek',
    'DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY',
  ),
  'google/type/decimal': messageOf('Decimal', 'string value'),
  'google/type/expr': messageOf('Expr', 'string expression, string title, string description, string location'),
  'google/type/fraction': messageOf('Fraction', 'int64 numerator, int64 denominator'),
  'google/type/interval': `import "google/protobuf/timestamp.proto";
    ${messageOf('Interval', 'google.protobuf.Timestamp start_time, google.protobuf.Timestamp end_time')}`,
  'google/type/latlng': messageOf('LatLng', 'double latitude, double longitude'),
  'google/type/money': messageOf('Money', 'string currency_code, int64 units, int32 nanos'),
  'google/type/month': enumOf(
    'Month',
    'MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER',
  ),
  'google/type/phone_number': `message PhoneNumber { ${messageOf('ShortCode', 'string region_code, string number')}
    oneof kind { string e164_number = 1; ShortCode short_code = 2; } string extension = 3; }`,
  'google/type/postal_address': messageOf(
    'PostalAddress',
    'int32 revision, string region_code, string language_code, string postal_code, string sorting_code, ' +
      'string administrative_area, string locality, string sublocality, repeated string address_lines, ' +
      'repeated string recipients, string organization',
  ),
  'google/type/quaternion': messageOf('Quaternion', 'double x, double y, double z, double w'),
  'google/type/timeofday': messageOf('TimeOfDay', TIME),
};

function knownText(path: string): string | undefined {
  const name = path.replace(/\.proto$/, '');
  if (!Object.hasOwn(FILES, name)) return undefined;
  return `syntax = "proto3"; package ${name.split('/').slice(0, -1).join('.')}; ${FILES[name] ?? ''}`;
}

/** protobufjs has these as files, and the other well-known types in `protobuf.common`. */
const JSON_FILES = new Map<string, INamespace>([
  ['google/protobuf/api.proto', api],
  ['google/protobuf/descriptor.proto', descriptor],
  ['google/protobuf/source_context.proto', sourceContext],
  ['google/protobuf/type.proto', types],
]);

const builtIn = (path: string): INamespace | null => JSON_FILES.get(path) ?? protobuf.common.get(path);

/** Adds the types of `google.protobuf` that are missing; some files of protobufjs repeat the types that they import. */
function addBuiltIn(root: Root, file: INamespace): void {
  const { nested = {} } = (file.nested?.['google'] as INamespace).nested?.['protobuf'] as INamespace;
  const namespace = root.define('google.protobuf');
  namespace.addJSON(Object.fromEntries(Object.entries(nested).filter(([name]) => namespace.get(name) === null)));
}

/** Two references can contain the same type. The first definition counts. */
function addMissing(target: NamespaceBase, source: NamespaceBase): void {
  for (const nested of [...source.nestedArray]) {
    const isPackage = Object.getPrototypeOf(nested) === protobuf.Namespace.prototype;
    if (isPackage) addMissing(target.define(nested.name), nested as NamespaceBase);
    else if (target.get(nested.name) === null) target.add(nested);
  }
}

/** An Any can hold these without an import. */
const WELL_KNOWN = 'duration empty field_mask struct timestamp wrappers'.split(' ');

/** Adds files and their imports. An unknown file is skipped, which matters only if a field has one of its types. */
export function addImports(root: Root, paths: readonly string[], references: ReadonlyMap<string, string>): void {
  const all = new Set([...paths, ...references.keys()]);
  for (const path of all) {
    // ProtoJSON needs the well-known types as protobufjs defines them, even if a client has registered them.
    const file = builtIn(path);
    const text = references.get(path) ?? knownText(path);
    if (path === 'google/protobuf/any.proto') for (const name of WELL_KNOWN) all.add(`google/protobuf/${name}.proto`);
    if (file !== null) addBuiltIn(root, file);
    else if (text !== undefined) {
      const {
        root: own,
        imports = [],
        weakImports = [],
      } = protobuf.parse(withoutGroupsInOneofs(text), { keepCase: true });
      addMissing(root, own);
      for (const imported of [...imports, ...weakImports]) all.add(imported);
    }
  }
}
