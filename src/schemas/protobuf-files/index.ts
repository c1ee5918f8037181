/** The files of Google's and Confluent's common types, which a Protobuf schema can import without a reference. */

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

/** The package of each is its folder. */
const FILES: Readonly<Record<string, string>> = {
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

/** Their texts, by the path of the import. */
export const COMMON_TYPE_FILES: ReadonlyMap<string, string> = new Map(
  Object.entries(FILES).map(([name, types]) => [
    `${name}.proto`,
    `syntax = "proto3"; package ${name.split('/').slice(0, -1).join('.')}; ${types}`,
  ]),
);
