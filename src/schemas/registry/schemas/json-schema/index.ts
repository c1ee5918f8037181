/** JSON Schema, drafts 4 to 2020-12. */
import {
  Document,
  draftOf,
  isJsonObject,
  JsonSyntaxError,
  parseJson,
  printDecimal,
  printJson,
  sortedJson,
  stringAt,
  UnresolvedReferenceError,
  type Json,
  type JsonObject,
} from '../../../schema-json/index.ts';
import type {
  CompatibilityPolicy,
  ParsedSchema,
  SchemaProblem,
  SchemaTag,
  SchemaType,
  TagChanges,
} from '../schema-type.ts';
import { NodeBuilder } from './builder.ts';
import { compareSchemas } from './comparison.ts';
import { describe } from './difference.ts';
import { metaSchemas, metaSchemaProblem } from './meta-schemas.ts';
import type { Node } from './model.ts';
import { taggedEntities, withEntityTags } from './tags.ts';
import { objectsIn, valueProblem } from './values.ts';

export const jsonSchema: SchemaType = {
  name: 'JSON',
  parse: (text, references, isNew) => {
    try {
      const json = parseJson(text);
      if (typeof json !== 'boolean' && !isJsonObject(json))
        return { problem: 'Invalid JSON schema: expected an object or boolean at the root' };
      const schema = new JsonSchema(json, references);
      const problem = isNew ? schema.violation() : undefined;
      return problem === undefined ? schema : { problem };
    } catch (error) {
      if (error instanceof JsonSyntaxError || error instanceof UnresolvedReferenceError)
        return { problem: error.message };
      throw error;
    }
  },
  outline(text) {
    const objects = [...objectsIn(parseJson(text))];
    const addressesAt = (...keys: string[]): string[] =>
      objects.map(
        (json) =>
          keys
            .map((key) => stringAt(json, key))
            .find(Boolean)
            ?.split('#')[0] ?? '',
      );
    const ids = addressesAt('$id', 'id');
    const isKnown = (address: string): boolean =>
      /^(https?:\/\/json-schema\.org\/|$)/.test(address) || ids.includes(address);
    // An address can also be the `$id` of a part of the same file, in another spelling.
    const optional = [...new Set(addressesAt('$ref'))].filter((each) => !isKnown(each));
    return { needed: [], optional, defined: ids.slice(0, 1).filter(Boolean) };
  },
};

class JsonSchema implements ParsedSchema {
  readonly #json: Json;
  readonly #references: ReadonlyMap<string, string>;
  readonly text: string;
  #node: Node | undefined;

  constructor(json: Json, references: ReadonlyMap<string, string>) {
    this.#json = json;
    this.#references = references;
    this.text = printJson(json, printDecimal);
  }

  /** The first violation of the meta-schema, invalid pattern or URI, or unresolved `$ref`. */
  violation(): string | undefined {
    const document = this.#document();
    const draft = draftOf(this.#json);
    const found = metaSchemaProblem(this.text, draft) ?? valueProblem(this.#json, draft);
    if (found !== undefined) return found;
    for (const json of objectsIn(this.#json)) {
      const reference = stringAt(json, '$ref');
      if (reference !== undefined) document.find(reference, json);
    }
    return undefined;
  }

  /** Sorts the keys of all objects. */
  normalized(): ParsedSchema {
    return new JsonSchema(sortedJson(this.#json), this.#references);
  }

  formatted(): string {
    return this.text;
  }

  incompatibilities(writer: ParsedSchema, policy: CompatibilityPolicy): readonly string[] {
    return compareSchemas((writer as JsonSchema).#tree(), this.#tree(), policy).map(describe);
  }

  tags(): readonly SchemaTag[] {
    return taggedEntities(this.#tree(), this.#definition());
  }

  withTags(changes: TagChanges): string | SchemaProblem {
    const changed = withEntityTags(this.#json, this.#tree(), this.#definition(), changes);
    return 'problem' in changed ? changed : printJson(changed.json, printDecimal);
  }

  hasField(name: string): boolean {
    return propertiesOf(this.#json)?.has(name) === true;
  }

  /** Names that begin with `$$` are reserved. */
  fieldProblem(): string | undefined {
    const names = [...(propertiesOf(this.#json)?.keys() ?? [])];
    return this.#tree().kind === 'object' && names.some((name) => name.startsWith('$$'))
      ? '#: Field names cannot start with $$ prefix'
      : undefined;
  }

  #tree(): Node {
    return (this.#node ??= new NodeBuilder(draftOf(this.#json)).build(this.#json, this.#document()));
  }

  #definition(): (json: Json) => Node {
    const [builder, document] = [new NodeBuilder(draftOf(this.#json)), this.#document()];
    return (json) => builder.build(json, document);
  }

  #document(): Document {
    const others = new Map<string, Document>(metaSchemas());
    for (const [name, text] of this.#references) others.set(name, new Document(parseJson(text), others));
    return new Document(this.#json, others);
  }
}

function propertiesOf(json: Json): JsonObject | undefined {
  const properties = isJsonObject(json) ? json.get('properties') : undefined;
  return isJsonObject(properties) ? properties : undefined;
}
