/** Kinds of differences between two versions of a JSON Schema, with the names and messages of Confluent's registry. */
import type { CompatibilityPolicy } from '../schema-type.ts';

export interface Difference {
  readonly type: string;
  /** Undefined for the root. */
  readonly path: Path | undefined;
}

/** The keywords from the root to a difference. Differences below the same shared schema share the end of this list. */
interface Path {
  readonly key: string;
  readonly below: Path | undefined;
}

/** Differences after which a reader still accepts all data of the writer's schema. */
const COMPATIBLE = new Set([
  ...['ID_CHANGED', 'DESCRIPTION_CHANGED', 'TITLE_CHANGED', 'DEFAULT_CHANGED', 'SCHEMA_REMOVED', 'TYPE_EXTENDED'],
  ...['MAX_LENGTH_INCREASED', 'MAX_LENGTH_REMOVED', 'MIN_LENGTH_DECREASED', 'MIN_LENGTH_REMOVED', 'PATTERN_REMOVED'],
  ...['MAXIMUM_INCREASED', 'MAXIMUM_REMOVED', 'MINIMUM_DECREASED', 'MINIMUM_REMOVED'],
  ...['EXCLUSIVE_MAXIMUM_INCREASED', 'EXCLUSIVE_MAXIMUM_REMOVED'],
  ...['EXCLUSIVE_MINIMUM_DECREASED', 'EXCLUSIVE_MINIMUM_REMOVED'],
  ...['MULTIPLE_OF_REDUCED', 'MULTIPLE_OF_REMOVED'],
  ...['REQUIRED_ATTRIBUTE_WITH_DEFAULT_ADDED', 'REQUIRED_ATTRIBUTE_REMOVED'],
  ...['DEPENDENCY_ARRAY_NARROWED', 'DEPENDENCY_ARRAY_REMOVED', 'DEPENDENCY_SCHEMA_REMOVED'],
  ...['MAX_PROPERTIES_INCREASED', 'MAX_PROPERTIES_REMOVED', 'MIN_PROPERTIES_DECREASED', 'MIN_PROPERTIES_REMOVED'],
  ...['ADDITIONAL_PROPERTIES_ADDED', 'ADDITIONAL_PROPERTIES_EXTENDED'],
  ...['UNEVALUATED_PROPERTIES_ADDED', 'UNEVALUATED_PROPERTIES_EXTENDED'],
  'PROPERTY_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL',
  'REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_UNOPEN_CONTENT_MODEL',
  'OPTIONAL_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL',
  'PROPERTY_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL',
  'PROPERTY_REMOVED_FROM_OPEN_CONTENT_MODEL',
  'PROPERTY_ADDED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
  'PROPERTY_REMOVED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
  ...['MAX_ITEMS_INCREASED', 'MAX_ITEMS_REMOVED', 'MIN_ITEMS_DECREASED', 'MIN_ITEMS_REMOVED'],
  ...['MAX_CONTAINS_INCREASED', 'MAX_CONTAINS_REMOVED', 'MIN_CONTAINS_DECREASED', 'MIN_CONTAINS_REMOVED'],
  ...['UNIQUE_ITEMS_REMOVED', 'ADDITIONAL_ITEMS_ADDED', 'ADDITIONAL_ITEMS_EXTENDED'],
  ...['UNEVALUATED_ITEMS_ADDED', 'UNEVALUATED_ITEMS_EXTENDED'],
  'ITEM_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL',
  'ITEM_ADDED_TO_CLOSED_CONTENT_MODEL',
  'ITEM_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL',
  'ITEM_REMOVED_FROM_OPEN_CONTENT_MODEL',
  'ITEM_ADDED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
  'ITEM_REMOVED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
  ...[
    'ENUM_ARRAY_EXTENDED',
    'COMBINED_TYPE_EXTENDED',
    'PRODUCT_TYPE_NARROWED',
    'SUM_TYPE_EXTENDED',
    'NOT_TYPE_NARROWED',
  ],
]);

/** Differences between open and closed content models, which the policy LENIENT also allows. */
const COMPATIBLE_IF_LENIENT = new Set([
  ...['ADDITIONAL_PROPERTIES_NARROWED', 'ADDITIONAL_PROPERTIES_REMOVED'],
  ...['UNEVALUATED_PROPERTIES_NARROWED', 'UNEVALUATED_PROPERTIES_REMOVED'],
  'REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL',
  'OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL',
  'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL',
  'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
  'PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
]);

export const isCompatible = ({ type }: Difference, policy: CompatibilityPolicy): boolean =>
  COMPATIBLE.has(type) || (policy === 'LENIENT' && COMPATIBLE_IF_LENIENT.has(type));

/** Messages by the end of a difference's type; the first match counts. PATH is replaced by the path. */
const MESSAGES: readonly (readonly [types: RegExp, message: string])[] = [
  [
    /^(REQUIRED_PROPERTY(_WITH_DEFAULT)?|OPTIONAL_PROPERTY|ITEM)_ADDED_TO_OPEN_CONTENT_MODEL$/,
    "The %s schema has an open content model and has a property or item at path 'PATH' which is missing in the %s schema",
  ],
  [
    /^REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL$/,
    "The %s schema has an unopen content model and has a required property at path 'PATH' which is missing in the %s schema",
  ],
  [
    /_REMOVED_FROM_CLOSED_CONTENT_MODEL$/,
    "The %s has a closed content model and is missing a property or item present at path 'PATH' in the %s schema",
  ],
  [
    /_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL$/,
    "A property or item is missing in the %s schema but present at path 'PATH' in the %s schema and is not covered by its partially open content model",
  ],
  [
    /_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL$/,
    "The %s schema has a property or item at path 'PATH' which is missing in the %s schema and is not covered by its partially open content model",
  ],
  [
    /^(TYPE|COMBINED_TYPE|COMBINED_TYPE_SUBSCHEMAS|ENUM_ARRAY)_CHANGED$|^TYPE_NARROWED$/,
    "A type at path 'PATH' is different between the %s schema and the %s schema",
  ],
  [/_CHANGED$/, "The value at path 'PATH' is different between the %s and %s schema"],
  [/_(INCREASED|EXPANDED)$/, "The value at path 'PATH' in the %s schema is more than its value in the %s schema"],
  [/_DECREASED$/, "The value at path 'PATH' in the %s schema is less than its value in the %s schema"],
  [/_NARROWED$/, "An array or combined type at path 'PATH' has fewer elements in the %s schema than the %s schema"],
  [/_EXTENDED$/, "An array or combined type at path 'PATH' has more elements in the %s schema than the %s schema"],
  [/_(ADDED|REMOVED)$/, "The keyword at path 'PATH' in the %s schema is not present in the %s schema"],
];

export function describe({ type, path }: Difference): string {
  const message = MESSAGES.find(([types]) => types.test(type))?.[1] ?? '';
  const keys: string[] = [];
  for (let rest = path; rest !== undefined; rest = rest.below) keys.push(rest.key);
  // The quotes are those of Confluent's registry.
  return `{errorType:"${type}", description:"${message.replace('PATH', () => `#/${keys.join('/')}`)}'}`;
}
