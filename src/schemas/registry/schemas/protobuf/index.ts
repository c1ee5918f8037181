/** Protobuf schemas: proto2, proto3 and editions. */
import {
  isProblem,
  type ParsedSchema,
  type SchemaProblem,
  type SchemaTag,
  type SchemaType,
  type TagChanges,
} from '../schema-type.ts';
import { compareProtos } from './comparison.ts';
import { decodeDescriptor, encodeDescriptor } from './descriptor.ts';
import { describe, isCompatible } from './difference.ts';
import { fromDescriptor } from './from-descriptor.ts';
import { isKnownFile } from './known-types.ts';
import type { ProtoFile } from './model.ts';
import { Normalizer } from './normalize.ts';
import { parseProto } from './parser.ts';
import { printProto } from './printer.ts';
import { protoTags, withProtoTags } from './tags.ts';
import { toDescriptor } from './to-descriptor.ts';
import { TypeNames } from './type-names.ts';
import { definitionProblem, keyProblem, repeatedType } from './validation.ts';
import { withoutExtensions } from './without-extensions.ts';
import { ProtoSyntaxError } from './reader.ts';

export const protobuf: SchemaType = {
  name: 'PROTOBUF',
  parse: (text, references, isNew) => {
    try {
      const schema = new ProtobufSchema(
        readProto(text),
        new Map([...references].map(([name, other]) => [name, readProto(other)])),
      );
      const problem = isNew ? schema.violation() : undefined;
      return problem === undefined ? schema : { problem };
    } catch (error) {
      if (error instanceof ProtoSyntaxError) return { problem: `Could not parse Protobuf - ${error.message}` };
      throw error;
    }
  },
  outline(text) {
    const { imports, publicImports, weakImports, optionImports } = readProto(text);
    // Like Confluent's serializers, it takes no reference to a file that comes with protoc or with them.
    const all = [...imports, ...publicImports, ...weakImports, ...optionImports].filter(
      (name) => !/^(google\/protobuf\/\w+|confluent\/(meta|type\/\w+))\.proto$/.test(name),
    );
    return { needed: all.filter((name) => !isKnownFile(name)), optional: all.filter(isKnownFile) };
  },
};

/** Python clients register schemas as the base64 of a descriptor, which is accepted too. */
function readProto(text: string): ProtoFile {
  try {
    return parseProto(text);
  } catch (error) {
    const descriptor = error instanceof ProtoSyntaxError ? decodeDescriptor(text) : undefined;
    if (descriptor === undefined) throw error;
    // The printed text is parsed again to validate it, since a descriptor can contain names that are invalid in a .proto file.
    return parseProto(printProto(fromDescriptor(descriptor)));
  }
}

class ProtobufSchema implements ParsedSchema {
  readonly #file: ProtoFile;
  readonly #references: ReadonlyMap<string, ProtoFile>;
  readonly #types: TypeNames;
  readonly text: string;

  constructor(file: ProtoFile, references: ReadonlyMap<string, ProtoFile>) {
    this.#file = file;
    this.#references = references;
    this.#types = new TypeNames(file, [...references.values()]);
    this.text = printProto(file);
  }

  /** The first type that is unknown or defined twice, or map with an invalid key type. */
  violation(): string | undefined {
    const normalizer = new Normalizer(this.#types);
    normalizer.file(this.#file);
    const [unresolved] = normalizer.unresolved;
    return (
      repeatedType(this.#file) ??
      keyProblem(this.#file) ??
      (unresolved === undefined ? undefined : `Could not resolve type: ${unresolved}`)
    );
  }

  normalized(): ParsedSchema {
    return new ProtobufSchema(new Normalizer(this.#types).file(this.#file), this.#references);
  }

  /** `serialized` is the base64 of the descriptor, `ignore_extensions` the text without extensions and their options. */
  formatted(format: string): string {
    if (format === 'ignore_extensions') return printProto(withoutExtensions(this.#file));
    if (format !== 'serialized') return this.text;
    return encodeDescriptor(toDescriptor(this.#file, this.#types, new Set(this.#references.keys())));
  }

  incompatibilities(writer: ParsedSchema): readonly string[] {
    const { file, types } = (writer as ProtobufSchema).#side();
    return compareProtos({ file, types }, this.#side())
      .filter((difference) => !isCompatible(difference))
      .map(describe);
  }

  tags(): readonly SchemaTag[] {
    return protoTags(this.#file);
  }

  withTags(changes: TagChanges): string | SchemaProblem {
    const changed = withProtoTags(this.#file, changes);
    return isProblem(changed) ? changed : printProto(changed);
  }

  hasField(name: string): boolean {
    return this.#file.types.some((type) => type.kind === 'message' && type.fields.some((field) => field.name === name));
  }

  /** The first name or number that code generators reject. */
  fieldProblem(): string | undefined {
    return definitionProblem(this.#file);
  }

  #side(): { readonly file: ProtoFile; readonly types: TypeNames } {
    return { file: this.#file, types: this.#types };
  }
}
