/** Avro: schemas as org.apache.avro 1.12 reads, prints and compares them. */
import type { ParsedSchema, SchemaProblem, SchemaTag, SchemaType, TagChanges } from '../schema-type.ts';
import { AmbiguousFieldError, avroIncompatibilities } from './compatibility.ts';
import { normalizeAvro } from './normalize.ts';
import { AvroError, AvroParser } from './parser.ts';
import { printAvro } from './printer.ts';
import { avroTags, withAvroTags } from './tags.ts';
import { fullNameOf, type AvroType } from './avro-type.ts';
import { JsonSyntaxError } from '../../../schema-json/index.ts';

export const avro: SchemaType = {
  name: 'AVRO',
  parse: (text, references, isNew) => {
    try {
      const parser = new AvroParser(isNew);
      const known = [...references.values()].map((reference) => fullNameOf(parser.parse(reference)));
      return new AvroSchema(parser.parse(text), known);
    } catch (error) {
      if (error instanceof AvroError || error instanceof JsonSyntaxError) return { problem: error.message };
      throw error;
    }
  },
  outline: (text) => new AvroParser(false).outline(text),
};

class AvroSchema implements ParsedSchema {
  readonly #type: AvroType;
  /** Full names of the types that references define. */
  readonly #known: readonly string[];
  readonly text: string;

  constructor(type: AvroType, known: readonly string[]) {
    this.#type = type;
    this.#known = known;
    this.text = printAvro(type, known);
  }

  normalized(): ParsedSchema {
    return new AvroSchema(normalizeAvro(this.#type), this.#known);
  }

  /** The format `resolved` contains the definitions of referenced types in place of their names. */
  formatted(format: string): string {
    return format === 'resolved' ? printAvro(this.#type) : this.text;
  }

  incompatibilities(writer: ParsedSchema): readonly string[] {
    try {
      return avroIncompatibilities(this.#type, (writer as AvroSchema).#type);
    } catch (error) {
      if (error instanceof AmbiguousFieldError)
        return [`Unexpected exception during compatibility check: ${error.message}`];
      throw error;
    }
  }

  tags(): readonly SchemaTag[] {
    return avroTags(this.#type);
  }

  withTags(changes: TagChanges): string | SchemaProblem {
    return withAvroTags(this.text, changes);
  }

  hasField(name: string): boolean {
    return this.#type.kind === 'record' && this.#type.fields.some((field) => field.name === name);
  }

  fieldProblem(): undefined {
    return undefined;
  }
}
