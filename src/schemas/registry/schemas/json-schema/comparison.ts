/** Finds the differences from one version of a JSON Schema to the next, by the rules of Confluent's registry. */
import { MAX_DIFFERENCES, type CompatibilityPolicy } from '../schema-type.ts';
import { isCompatible, type Difference } from './difference.ts';
import { canPairAll, type Member } from './matching.ts';
import {
  resolved,
  type ArrayNode,
  type CombinedNode,
  type Node,
  type NumberNode,
  type ObjectNode,
  type Resolved,
  type StringNode,
} from './model.ts';

type Pairs = Map<Resolved, Map<Resolved, readonly Difference[]>>;

/**
 * The differences that make an update incompatible. A pair of schemas that contains itself is first assumed to be compatible. If
 * it is not, the comparison is repeated with the incompatible pairs that were found, until their number stays the same.
 */
export function compareSchemas(original: Node, update: Node, policy: CompatibilityPolicy): readonly Difference[] {
  let incompatible: Pairs = new Map();
  for (let count = -1; ;) {
    const comparison = new Comparison(policy, incompatible);
    const differences = comparison.compare(original, update);
    const found = comparison.incompatiblePairs();
    if (!comparison.hasAssumed || found.count === count) return differences;
    ({ pairs: incompatible, count } = found);
  }
}

class Comparison {
  readonly #policy: CompatibilityPolicy;
  readonly #incompatible: Pairs;
  /** Differences of each pair with paths relative to the pair; undefined while the pair is being compared. */
  readonly #known = new Map<Resolved, Map<Resolved, readonly Difference[] | undefined>>();
  hasAssumed = false;

  constructor(policy: CompatibilityPolicy, incompatible: Pairs) {
    this.#policy = policy;
    this.#incompatible = incompatible;
  }

  incompatiblePairs(): { readonly pairs: Pairs; readonly count: number } {
    const pairs: Pairs = new Map();
    let count = 0;
    for (const [original, updates] of this.#known)
      for (const [update, differences = []] of updates)
        if (differences.length > 0) {
          pairs.set(
            original,
            (pairs.get(original) ?? new Map<Resolved, readonly Difference[]>()).set(update, differences),
          );
          count++;
        }
    return { pairs, count };
  }

  compare(originalNode: Node, updateNode: Node): readonly Difference[] {
    const [original, update] = [resolved(originalNode), resolved(updateNode)];
    const updates = this.#known.get(original) ?? new Map<Resolved, readonly Difference[] | undefined>();
    this.#known.set(original, updates);
    const known = updates.get(update);
    if (known !== undefined) return known;
    if (updates.has(update)) {
      const incompatible = this.#incompatible.get(original)?.get(update);
      if (incompatible === undefined) this.hasAssumed = true;
      return incompatible ?? [];
    }
    updates.set(update, undefined);
    const differences = this.#compare(original, update)
      .filter((each) => !isCompatible(each, this.#policy))
      .slice(0, MAX_DIFFERENCES);
    updates.set(update, differences);
    return differences;
  }

  #compare(original: Resolved, update: Resolved): Difference[] {
    const found = this.#asMember(original, update);
    if (found !== undefined) return found;
    if (original.kind !== update.kind) {
      if (original.kind === 'none' || update.kind === 'any') return [];
      // Decimals are compatible: the JSON converter of Kafka Connect writes them as numbers or strings.
      if (original.connectType === 'bytes' && update.connectType === 'bytes') return [];
      return [at('TYPE_CHANGED')];
    }
    const common = [
      ...changed(original.id, update.id, 'ID_CHANGED'),
      ...changed(original.title, update.title, 'TITLE_CHANGED'),
      ...changed(original.description, update.description, 'DESCRIPTION_CHANGED'),
      ...changed(original.default, update.default, 'DEFAULT_CHANGED'),
    ];
    return [...common, ...this.#compareKind(original, update)];
  }

  /**
   * If exactly one of the two versions is combined (`allOf`, `anyOf`, `oneOf`), compares the other one with its members.
   * Returns no differences if a member is compatible, otherwise undefined.
   */
  #asMember(original: Resolved, update: Resolved): Difference[] | undefined {
    const isSum = update.kind === 'combined';
    if (isSum === (original.kind === 'combined')) return undefined;
    const combined = (isSum ? update : original) as CombinedNode;
    const single = combined.schemas.length === 1;
    if (!single && isSum === (combined.criterion === 'allOf')) return undefined;
    for (const member of combined.schemas) {
      const differences = isSum ? this.compare(original, member) : this.compare(member, update);
      if (differences.length === 0) return [];
    }
    return undefined;
  }

  #compareKind(original: Resolved, update: Resolved): readonly Difference[] {
    if (original.kind === 'string' && update.kind === 'string') return compareStrings(original, update);
    if (original.kind === 'number' && update.kind === 'number') return compareNumbers(original, update);
    if (original.kind === 'const' && update.kind === 'const')
      return changed(original.value, update.value, 'ENUM_ARRAY_CHANGED', 'const');
    if (original.kind === 'enum' && update.kind === 'enum')
      return compareSets(original.values, update.values, 'ENUM_ARRAY').map((each) => within('enum', each));
    if (original.kind === 'not' && update.kind === 'not') {
      const isNarrowed = this.compare(update.schema, original.schema).length === 0;
      return [at(isNarrowed ? 'NOT_TYPE_NARROWED' : 'NOT_TYPE_EXTENDED', 'not')];
    }
    if (original.kind === 'combined' && update.kind === 'combined') return this.#compareCombined(original, update);
    if (original.kind === 'object' && update.kind === 'object') return this.#compareObjects(original, update);
    if (original.kind === 'array' && update.kind === 'array') return this.#compareArrays(original, update);
    return [];
  }

  #compareCombined(original: CombinedNode, update: CombinedNode): Difference[] {
    const differences: Difference[] = [];
    const [before, after] = [[...original.distinct], [...update.distinct]];
    if (original.criterion !== update.criterion) {
      const [isSingle, isSingleNow] = [original.schemas.length === 1, update.schemas.length === 1];
      const isExtended =
        update.criterion === 'anyOf' ||
        (isSingle && (isSingleNow || update.criterion === 'oneOf')) ||
        (isSingleNow && original.criterion === 'allOf');
      if (!isExtended) return [at('COMBINED_TYPE_CHANGED')];
      differences.push(at('COMBINED_TYPE_EXTENDED'));
    }
    if (before.length < after.length)
      differences.push(at(update.criterion === 'allOf' ? 'PRODUCT_TYPE_EXTENDED' : 'SUM_TYPE_EXTENDED'));
    if (before.length > after.length)
      differences.push(at(original.criterion === 'allOf' ? 'PRODUCT_TYPE_NARROWED' : 'SUM_TYPE_NARROWED'));
    if (!this.#canPair(before, after)) differences.push(at('COMBINED_TYPE_SUBSCHEMAS_CHANGED'));
    return differences;
  }

  /** Whether each member of the shorter list has a compatible one of its own in the other. */
  #canPair(before: readonly Member[], after: readonly Member[]): boolean {
    const reads = ([, original]: Member, [, update]: Member): boolean => this.compare(original, update).length === 0;
    return before.length <= after.length
      ? canPairAll(before, after, reads)
      : canPairAll(after, before, (update, original) => reads(original, update));
  }

  #compareObjects(original: ObjectNode, update: ObjectNode): Difference[] {
    return [
      ...compareRequired(original, update).map((each) => within('required', each)),
      ...this.#compareProperties(original, update).map((each) => within('properties', each)),
      ...this.#compareDependencies(original, update).map((each) => within('dependencies', each)),
      ...this.#compareAdditional(original.additional, update.additional, 'ADDITIONAL_PROPERTIES').map((each) =>
        within('additionalProperties', each),
      ),
      ...this.#compareUnevaluated(original.unevaluated, update.unevaluated, 'UNEVALUATED_PROPERTIES').map((each) =>
        within('unevaluatedProperties', each),
      ),
      ...bound(original.maxProperties, update.maxProperties, 'MAX_PROPERTIES', 'maxProperties'),
      ...bound(original.minProperties, update.minProperties, 'MIN_PROPERTIES', 'minProperties'),
    ];
  }

  #compareProperties(original: ObjectNode, update: ObjectNode): Difference[] {
    const names = new Set([...original.properties.keys(), ...update.properties.keys()]);
    return [...names].flatMap((name) => {
      const [before, after] = [original.properties.get(name), update.properties.get(name)];
      const found =
        before === undefined
          ? this.#propertyAdded(original, update, name, after as Node)
          : after === undefined
            ? this.#removed(before, isOpen(update), partialFor(update, name), 'PROPERTY')
            : this.compare(before, after);
      return found.map((each) => within(name, each));
    });
  }

  #propertyAdded(original: ObjectNode, update: ObjectNode, name: string, schema: Node): readonly Difference[] {
    const isRequired = update.required.has(name);
    const hasDefault = schema.default !== undefined;
    const kind = isRequired
      ? hasDefault
        ? 'REQUIRED_PROPERTY_WITH_DEFAULT'
        : 'REQUIRED_PROPERTY'
      : 'OPTIONAL_PROPERTY';
    if (isOpen(original))
      return [
        at(
          schema.kind === 'any'
            ? 'PROPERTY_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL'
            : `${kind}_ADDED_TO_OPEN_CONTENT_MODEL`,
        ),
      ];
    const partial = partialFor(original, name);
    const covered = partial === undefined ? [] : this.#covered(this.compare(partial, schema), 'PROPERTY_ADDED');
    return [...covered, at(`${kind}_ADDED_TO_UNOPEN_CONTENT_MODEL`)];
  }

  /** The update does not define this property or item. */
  #removed(
    schema: Node,
    isOpenNow: boolean,
    partial: Node | undefined,
    what: 'PROPERTY' | 'ITEM',
  ): readonly Difference[] {
    if (isOpenNow) return [at(`${what}_REMOVED_FROM_OPEN_CONTENT_MODEL`)];
    if (partial !== undefined) return this.#covered(this.compare(schema, partial), `${what}_REMOVED`);
    return [
      at(
        schema.kind === 'none'
          ? `${what}_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL`
          : `${what}_REMOVED_FROM_CLOSED_CONTENT_MODEL`,
      ),
    ];
  }

  /** Adds whether the schema for additional properties or items covers the one that was added or removed. */
  #covered(differences: readonly Difference[], what: string): readonly Difference[] {
    const is = differences.length === 0 ? 'IS' : 'NOT';
    return [...differences, at(`${what}_${is}_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`)];
  }

  #compareDependencies(original: ObjectNode, update: ObjectNode): Difference[] {
    const lists = new Set([...original.requiredBy.keys(), ...update.requiredBy.keys()]);
    const schemas = new Set([...original.schemasBy.keys(), ...update.schemasBy.keys()]);
    const ofLists = [...lists].flatMap((name) => {
      const [before, after] = [original.requiredBy.get(name), update.requiredBy.get(name)];
      const found =
        after === undefined
          ? [at('DEPENDENCY_ARRAY_REMOVED')]
          : before === undefined
            ? [at('DEPENDENCY_ARRAY_ADDED')]
            : compareSets(before, after, 'DEPENDENCY_ARRAY');
      return found.map((each) => within(name, each));
    });
    const ofSchemas = [...schemas].flatMap((name) => {
      const [before, after] = [original.schemasBy.get(name), update.schemasBy.get(name)];
      const found =
        after === undefined
          ? [at('DEPENDENCY_SCHEMA_REMOVED')]
          : before === undefined
            ? [at('DEPENDENCY_SCHEMA_ADDED')]
            : this.compare(before, after);
      return found.map((each) => within(name, each));
    });
    return [...ofLists, ...ofSchemas];
  }

  #compareArrays(original: ArrayNode, update: ArrayNode): Difference[] {
    return [
      ...this.#compareOptional(original.all, update.all).map((each) => within('items', each)),
      ...this.#compareItems(original, update),
      ...this.#compareAdditional(original.additional, update.additional, 'ADDITIONAL_ITEMS').map((each) =>
        within('additionalItems', each),
      ),
      ...this.#compareUnevaluated(original.unevaluated, update.unevaluated, 'UNEVALUATED_ITEMS').map((each) =>
        within('unevaluatedItems', each),
      ),
      ...bound(original.maxItems, update.maxItems, 'MAX_ITEMS', 'maxItems'),
      ...bound(original.minItems, update.minItems, 'MIN_ITEMS', 'minItems'),
      ...(original.isUnique === update.isUnique
        ? []
        : [at(original.isUnique ? 'UNIQUE_ITEMS_REMOVED' : 'UNIQUE_ITEMS_ADDED', 'uniqueItems')]),
      ...bound(original.maxContains, update.maxContains, 'MAX_CONTAINS', 'maxContains'),
      ...bound(original.minContains, update.minContains, 'MIN_CONTAINS', 'minContains'),
    ];
  }

  #compareItems(original: ArrayNode, update: ArrayNode): Difference[] {
    const count = Math.max(original.items.length, update.items.length);
    return Array.from({ length: count }, (_, index) => {
      const [before, after] = [original.items[index], update.items[index]];
      const found =
        before === undefined
          ? this.#itemAdded(original, after as Node)
          : after === undefined
            ? this.#removed(before, isOpen(update), partialOf(update), 'ITEM')
            : this.compare(before, after);
      return found.map((each) => within(`items/${index}`, each));
    }).flat();
  }

  #itemAdded(original: ArrayNode, schema: Node): readonly Difference[] {
    if (isOpen(original))
      return [
        at(
          schema.kind === 'any'
            ? 'ITEM_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL'
            : 'ITEM_ADDED_TO_OPEN_CONTENT_MODEL',
        ),
      ];
    const partial = partialOf(original);
    return partial === undefined
      ? [at('ITEM_ADDED_TO_CLOSED_CONTENT_MODEL')]
      : this.#covered(this.compare(partial, schema), 'ITEM_ADDED');
  }

  #compareAdditional(
    original: Node | false | undefined,
    update: Node | false | undefined,
    what: string,
  ): readonly Difference[] {
    if ((original === false) !== (update === false))
      return [at(original === false ? `${what}_ADDED` : `${what}_REMOVED`)];
    if (original === update) return [];
    if (!original) return [at(`${what}_NARROWED`)];
    return update ? this.compare(original, update) : [at(`${what}_EXTENDED`)];
  }

  #compareUnevaluated(original: Node | undefined, update: Node | undefined, what: string): readonly Difference[] {
    const [before, after] = [original?.kind ?? 'any', update?.kind ?? 'any'];
    if (original === undefined && update === undefined) return [];
    if (before === 'none' && after !== 'none') return [at(`${what}_ADDED`)];
    if (before !== 'none' && after === 'none') return [at(`${what}_REMOVED`)];
    if (original === undefined || (before === 'any' && after !== 'any')) return [at(`${what}_NARROWED`)];
    if (update === undefined || (before !== 'any' && after === 'any')) return [at(`${what}_EXTENDED`)];
    return this.compare(original, update);
  }

  #compareOptional(original: Node | undefined, update: Node | undefined): readonly Difference[] {
    if (original === undefined) return update === undefined ? [] : [at('SCHEMA_ADDED')];
    return update === undefined ? [at('SCHEMA_REMOVED')] : this.compare(original, update);
  }
}

const at = (type: string, key?: string): Difference => ({
  type,
  path: key === undefined ? undefined : { key, below: undefined },
});

/** Puts a keyword before the path of a difference. */
const within = (key: string, { type, path }: Difference): Difference => ({ type, path: { key, below: path } });

const changed = (original: unknown, update: unknown, type: string, path?: string): Difference[] =>
  original === update || JSON.stringify(plain(original)) === JSON.stringify(plain(update)) ? [] : [at(type, path)];

/** Maps as arrays, so that they can be compared as text. */
const plain = (value: unknown): unknown =>
  value instanceof Map ? [...value].map((pair) => pair.map(plain)) : Array.isArray(value) ? value.map(plain) : value;

function bound(original: number | undefined, update: number | undefined, type: string, path: string): Difference[] {
  if (original === update) return [];
  if (original === undefined) return [at(`${type}_ADDED`, path)];
  if (update === undefined) return [at(`${type}_REMOVED`, path)];
  return [at(original < update ? `${type}_INCREASED` : `${type}_DECREASED`, path)];
}

function compareStrings(original: StringNode, update: StringNode): Difference[] {
  const [before, after] = [original.pattern, update.pattern];
  const change = before === undefined ? 'PATTERN_ADDED' : after === undefined ? 'PATTERN_REMOVED' : 'PATTERN_CHANGED';
  return [
    ...bound(original.maxLength, update.maxLength, 'MAX_LENGTH', 'maxLength'),
    ...bound(original.minLength, update.minLength, 'MIN_LENGTH', 'minLength'),
    ...(before === after ? [] : [at(change, 'pattern')]),
  ];
}

function compareNumbers(original: NumberNode, update: NumberNode): Difference[] {
  return [
    ...bound(original.maximum, update.maximum, 'MAXIMUM', 'maximum'),
    ...bound(original.minimum, update.minimum, 'MINIMUM', 'minimum'),
    ...bound(original.exclusiveMaximum, update.exclusiveMaximum, 'EXCLUSIVE_MAXIMUM', 'exclusiveMaximum'),
    ...bound(original.exclusiveMinimum, update.exclusiveMinimum, 'EXCLUSIVE_MINIMUM', 'exclusiveMinimum'),
    ...compareMultiples(original.multipleOf, update.multipleOf),
    ...(original.isInteger === update.isInteger ? [] : [at(original.isInteger ? 'TYPE_EXTENDED' : 'TYPE_NARROWED')]),
  ];
}

function compareMultiples(original: number | undefined, update: number | undefined): Difference[] {
  if (original === update) return [];
  if (original === undefined) return [at('MULTIPLE_OF_ADDED', 'multipleOf')];
  if (update === undefined) return [at('MULTIPLE_OF_REMOVED', 'multipleOf')];
  const isMultiple = (a: number, b: number): boolean => b !== 0 && Number.isInteger(Number((a / b).toPrecision(12)));
  if (isMultiple(update, original)) return [at('MULTIPLE_OF_EXPANDED', 'multipleOf')];
  return [at(isMultiple(original, update) ? 'MULTIPLE_OF_REDUCED' : 'MULTIPLE_OF_CHANGED', 'multipleOf')];
}

function compareSets(original: ReadonlySet<string>, update: ReadonlySet<string>, type: string): Difference[] {
  const isExtended = [...original].every((each) => update.has(each));
  const isNarrowed = [...update].every((each) => original.has(each));
  if (isExtended && isNarrowed) return [];
  return [at(isExtended ? `${type}_EXTENDED` : isNarrowed ? `${type}_NARROWED` : `${type}_CHANGED`)];
}

function compareRequired(original: ObjectNode, update: ObjectNode): Difference[] {
  return [...original.properties.keys()].flatMap((name) => {
    const schema = update.properties.get(name);
    const [before, after] = [original.required.has(name), update.required.has(name)];
    if (schema === undefined || before === after) return [];
    if (before) return [at('REQUIRED_ATTRIBUTE_REMOVED', name)];
    return [
      at(schema.default === undefined ? 'REQUIRED_ATTRIBUTE_ADDED' : 'REQUIRED_ATTRIBUTE_WITH_DEFAULT_ADDED', name),
    ];
  });
}

/** Whether any other properties or items are allowed. */
function isOpen(node: ObjectNode | ArrayNode): boolean {
  if (node.additional !== undefined || (node.kind === 'object' && node.patterns.length > 0)) return false;
  return node.unevaluated === undefined || node.unevaluated.kind === 'any';
}

/** The schema for additional properties or items, if the update restricts them with one. */
function partialOf({ additional, unevaluated }: ObjectNode | ArrayNode): Node | undefined {
  if (additional !== undefined) return additional === false ? undefined : additional;
  return unevaluated?.kind === 'none' || unevaluated?.kind === 'any' ? undefined : unevaluated;
}

function partialFor(node: ObjectNode, name: string): Node | undefined {
  return node.patterns.find(([matches]) => matches(name))?.[1] ?? partialOf(node);
}
