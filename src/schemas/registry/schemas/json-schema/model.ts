/**
 * Schemas in the form in which versions are compared. Each group of keywords is a node, as in everit-json-schema, which
 * Confluent's registry uses. A schema with several groups is an `allOf` of their nodes.
 */
import type { Json, JsonObject } from '../../../schema-json/index.ts';

interface Common {
  readonly id?: string | undefined;
  readonly title?: string | undefined;
  readonly description?: string | undefined;
  readonly default?: Json | undefined;
  /** `connect.type`, which the JSON converter of Kafka Connect sets. */
  readonly connectType?: Json | undefined;
  /** Undefined if the node is only one of several groups of keywords in an object. */
  readonly source?: JsonObject | undefined;
}

/** The schemas `{}` and `true`, which allow every value. */
export interface AnyNode extends Common {
  readonly kind: 'any';
}

/** The schema `false`, which allows no value. */
export interface NoneNode extends Common {
  readonly kind: 'none';
}

export interface PlainNode extends Common {
  readonly kind: 'boolean' | 'null';
}

export interface ConditionNode extends Common {
  readonly kind: 'condition';
  readonly branches: readonly (readonly [name: 'if' | 'then' | 'else', schema: Node])[];
}

export interface StringNode extends Common {
  readonly kind: 'string';
  readonly maxLength?: number | undefined;
  readonly minLength?: number | undefined;
  readonly pattern?: string | undefined;
}

export interface NumberNode extends Common {
  readonly kind: 'number';
  readonly isInteger: boolean;
  readonly maximum?: number | undefined;
  readonly minimum?: number | undefined;
  readonly exclusiveMaximum?: number | undefined;
  readonly exclusiveMinimum?: number | undefined;
  readonly multipleOf?: number | undefined;
}

export interface ConstNode extends Common {
  readonly kind: 'const';
  readonly value: string;
}

export interface EnumNode extends Common {
  readonly kind: 'enum';
  /** The values as compact JSON with sorted keys. */
  readonly values: ReadonlySet<string>;
}

export interface NotNode extends Common {
  readonly kind: 'not';
  readonly schema: Node;
}

export interface CombinedNode extends Common {
  readonly kind: 'combined';
  readonly criterion: 'allOf' | 'anyOf' | 'oneOf';
  readonly schemas: readonly Node[];
  /** The schemas without duplicates, by a text that identifies them. */
  readonly distinct: ReadonlyMap<string, Node>;
}

export interface ObjectNode extends Common {
  readonly kind: 'object';
  readonly properties: ReadonlyMap<string, Node>;
  readonly required: ReadonlySet<string>;
  readonly patterns: readonly (readonly [matches: (name: string) => boolean, schema: Node])[];
  /** Schema of additional properties. False allows none, undefined allows any. */
  readonly additional: Node | false | undefined;
  readonly unevaluated: Node | undefined;
  readonly requiredBy: ReadonlyMap<string, ReadonlySet<string>>;
  readonly schemasBy: ReadonlyMap<string, Node>;
  readonly maxProperties?: number | undefined;
  readonly minProperties?: number | undefined;
}

export interface ArrayNode extends Common {
  readonly kind: 'array';
  /** The schema of all items, if one schema applies to all positions. */
  readonly all: Node | undefined;
  /** The schemas of the first items, by position. */
  readonly items: readonly Node[];
  readonly additional: Node | false | undefined;
  readonly unevaluated: Node | undefined;
  readonly isUnique: boolean;
  readonly maxItems?: number | undefined;
  readonly minItems?: number | undefined;
  readonly maxContains?: number | undefined;
  readonly minContains?: number | undefined;
}

export type Resolved =
  | AnyNode
  | NoneNode
  | PlainNode
  | ConditionNode
  | StringNode
  | NumberNode
  | ConstNode
  | EnumNode
  | NotNode
  | CombinedNode
  | ObjectNode
  | ArrayNode;

/** A `$ref`. Its target is built on first use, because a schema can contain itself. */
export interface ReferenceNode extends Common {
  readonly kind: 'reference';
  readonly target: () => Resolved;
}

export type Node = Resolved | ReferenceNode;

export const resolved = (node: Node): Resolved => (node.kind === 'reference' ? node.target() : node);
