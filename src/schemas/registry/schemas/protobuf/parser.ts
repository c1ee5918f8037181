/** Parses the text of a .proto file, as leniently as the parser of Confluent's registry (Square Wire). */
import {
  MAX_ENUM_NUMBER,
  MAX_FIELD_NUMBER,
  type Enum,
  type EnumValue,
  type Extend,
  type Extensions,
  type Field,
  type Group,
  type Label,
  type Message,
  type Method,
  type MethodType,
  type Oneof,
  type Option,
  type ProtoFile,
  type Range,
  type Reserved,
  type Service,
  type TypeDefinition,
} from './model.ts';
import { readOption, readOptions } from './options.ts';
import { ProtoReader } from './reader.ts';

/** Throws ProtoSyntaxError. */
export const parseProto = (text: string): ProtoFile => new ProtoParser(text).file();

const isLabel = (word: string): word is Label => word === 'optional' || word === 'required' || word === 'repeated';

type ImportList = 'imports' | 'publicImports' | 'weakImports' | 'optionImports';
const IMPORT_LISTS = new Map<string, ImportList>([
  ['public', 'publicImports'],
  ['weak', 'weakImports'],
  ['option', 'optionImports'],
]);

class ProtoParser {
  readonly #reader: ProtoReader;
  #syntax: string | undefined;

  constructor(text: string) {
    this.#reader = new ProtoReader(text);
  }

  file(): ProtoFile {
    const reader = this.#reader;
    let name: string | undefined;
    const imports: Record<ImportList, string[]> = {
      imports: [],
      publicImports: [],
      weakImports: [],
      optionImports: [],
    };
    const options: Option[] = [];
    const types: TypeDefinition[] = [];
    const extensions: Extend[] = [];
    const services: Service[] = [];
    for (let isFirst = true; !reader.isAtEnd; isFirst = false) {
      if (reader.accept(';')) continue;
      const word = reader.word();
      if (word === 'syntax' || word === 'edition') {
        if (!isFirst) throw reader.error(`'${word}' element must be the first declaration in a file`);
        this.#syntax = this.#syntaxOf(word);
      } else if (word === 'package') {
        if (name !== undefined) throw reader.error('too many package names');
        name = reader.dottedName();
        reader.expect(';');
      } else if (word === 'import') {
        const modifier = reader.isAtString ? '' : reader.word();
        imports[IMPORT_LISTS.get(modifier) ?? 'imports'].push(reader.string());
        reader.expect(';');
      } else if (word === 'option') options.push(this.#option());
      else if (this.#beginsDefinition(word)) types.push(this.#definition(word));
      else if (word === 'extend') extensions.push(this.#extend());
      else if (word === 'service') services.push(this.#service());
      else throw reader.error(`unexpected label: ${word}`);
    }
    return {
      ...(this.#syntax !== undefined && { syntax: this.#syntax }),
      ...(name !== undefined && { package: name }),
      ...{ ...imports, options, types, extends: extensions, services },
    };
  }

  #syntaxOf(word: string): string {
    this.#reader.expect('=');
    const syntax = this.#reader.string();
    if (word === 'syntax' ? !/^proto[23]$/.test(syntax) : !/^\d{4}$/.test(syntax))
      throw this.#reader.error(`unexpected ${word}: ${syntax}`);
    this.#reader.expect(';');
    return syntax;
  }

  /** Reads the declarations between braces. The callback gets the first word of each. */
  #block(declaration: (word: string) => void): void {
    this.#reader.expect('{');
    while (!this.#reader.accept('}')) if (!this.#reader.accept(';')) declaration(this.#reader.word());
  }

  #option(): Option {
    const option = readOption(this.#reader, '=');
    this.#reader.expect(';');
    return option;
  }

  #beginsDefinition(word: string): boolean {
    return (
      word === 'message' || word === 'enum' || ((word === 'export' || word === 'local') && this.#reader.isAtDefinition)
    );
  }

  #definition(word: string): TypeDefinition {
    if (word === 'export' || word === 'local') return { ...this.#definition(this.#reader.word()), visibility: word };
    return word === 'message' ? this.#message() : this.#enum();
  }

  #message(): Message {
    const name = this.#reader.word();
    const reserved: Reserved[][] = [];
    const options: Option[] = [];
    const fields: Field[] = [];
    const oneofs: Oneof[] = [];
    const groups: Group[] = [];
    const extensions: Extensions[] = [];
    const extendsOthers: Extend[] = [];
    const types: TypeDefinition[] = [];
    this.#block((word) => {
      if (word === 'option') options.push(this.#option());
      else if (word === 'reserved') reserved.push(this.#reserved(MAX_FIELD_NUMBER));
      else if (word === 'oneof') oneofs.push(this.#oneof());
      else if (word === 'extensions') extensions.push(this.#extensions());
      else if (word === 'extend') extendsOthers.push(this.#extend());
      else if (this.#beginsDefinition(word)) types.push(this.#definition(word));
      else this.#fieldOrGroup(word, fields, groups);
    });
    return {
      ...{ kind: 'message', name, reserved, options, fields, oneofs, groups, extensions },
      ...{ extends: extendsOthers, types },
    };
  }

  #fieldOrGroup(word: string, fields: Field[], groups: Group[]): void {
    const label = isLabel(word) ? word : undefined;
    const type = this.#type(label === undefined ? word : this.#reader.word());
    if (label === 'required' && this.#syntax === 'proto3')
      throw this.#reader.error("'required' label forbidden in proto3 field declarations");
    if (label !== undefined && type.startsWith('map<')) throw this.#reader.error("'map' type cannot have label");
    if (type === 'group') groups.push(this.#group(label));
    else if (label === undefined && (this.#syntax ?? 'proto2') === 'proto2' && !type.startsWith('map<'))
      throw this.#reader.error(`unexpected label: ${word}`);
    else fields.push(this.#field(type, label));
  }

  #field(type: string, label?: Label): Field {
    const name = this.#reader.word();
    this.#reader.expect('=');
    const number = this.#reader.integer();
    const options = readOptions(this.#reader);
    this.#reader.expect(';');
    const special = (wanted: string): Option[] =>
      options.filter((option) => !option.isCustom && option.name === wanted);
    const [defaults, jsonNames] = [special('default'), special('json_name')];
    return {
      ...(label !== undefined && { label }),
      ...{ type, name, number },
      options: [
        ...options.filter((option) => !defaults.includes(option) && !jsonNames.includes(option)),
        ...defaults,
        ...jsonNames,
      ],
    };
  }

  #type(word: string): string {
    if (word !== 'map' || !this.#reader.accept('<')) return this.#reader.dottedName(word);
    const key = this.#reader.word();
    this.#reader.expect(',');
    const value = this.#reader.dottedName();
    this.#reader.expect('>');
    return `map<${key}, ${value}>`;
  }

  #group(label?: Label): Group {
    const name = this.#reader.word();
    this.#reader.expect('=');
    const number = this.#reader.integer();
    return { ...(label !== undefined && { label }), name, number, fields: this.#fieldsOnly() };
  }

  /** The fields of a group or extension, which cannot contain groups here. */
  #fieldsOnly(): Field[] {
    const [fields, groups]: [Field[], Group[]] = [[], []];
    this.#block((word) => {
      this.#fieldOrGroup(word, fields, groups);
      if (groups.length > 0) throw this.#reader.error('expected a field but was a group');
    });
    return fields;
  }

  #oneof(): Oneof {
    const name = this.#reader.word();
    const options: Option[] = [];
    const fields: Field[] = [];
    const groups: Group[] = [];
    this.#block((word) => {
      if (word === 'option') options.push(this.#option());
      else if (word === 'group') groups.push(this.#group());
      else fields.push(this.#field(this.#reader.dottedName(word)));
    });
    return { name, options, fields, groups };
  }

  #enum(): Enum {
    const name = this.#reader.word();
    const reserved: Reserved[][] = [];
    const options: Option[] = [];
    const values: EnumValue[] = [];
    this.#block((word) => {
      if (word === 'option' && this.#reader.next !== '=') options.push(this.#option());
      else if (word === 'reserved' && this.#reader.next !== '=') reserved.push(this.#reserved(MAX_ENUM_NUMBER));
      else {
        this.#reader.expect('=');
        values.push({ name: word, number: this.#reader.integer(), options: readOptions(this.#reader) });
        this.#reader.expect(';');
      }
    });
    return { kind: 'enum', name, reserved, options, values };
  }

  #extend(): Extend {
    return { type: this.#reader.dottedName(), fields: this.#fieldsOnly() };
  }

  #service(): Service {
    const name = this.#reader.word();
    const options: Option[] = [];
    const methods: Method[] = [];
    this.#block((word) => {
      if (word === 'option') options.push(this.#option());
      else if (word === 'rpc') methods.push(this.#method());
      else throw this.#reader.error(`unexpected label: ${word}`);
    });
    return { name, options, methods };
  }

  #method(): Method {
    const name = this.#reader.word();
    const request = this.#methodType();
    this.#reader.expectWord('returns');
    const response = this.#methodType();
    const options: Option[] = [];
    if (this.#reader.next !== '{') this.#reader.expect(';');
    else
      this.#block((word) => {
        if (word !== 'option') throw this.#reader.error(`unexpected label: ${word}`);
        options.push(this.#option());
      });
    return { name, request, response, options };
  }

  #methodType(): MethodType {
    this.#reader.expect('(');
    const word = this.#reader.word();
    const isStream = word === 'stream' && this.#reader.next !== ')';
    const type = this.#reader.dottedName(isStream ? undefined : word);
    this.#reader.expect(')');
    return { type, isStream };
  }

  #reserved(max: number): Reserved[] {
    const values: Reserved[] = [];
    do {
      const isName = this.#reader.isAtString || /[A-Za-z_]/.test(this.#reader.next);
      if (!isName) values.push(this.#range(max));
      else values.push(this.#reader.isAtString ? this.#reader.string() : this.#reader.word());
    } while (this.#reader.accept(','));
    this.#reader.expect(';');
    return values;
  }

  #extensions(): Extensions {
    const ranges: Range[] = [];
    do ranges.push(this.#range(MAX_FIELD_NUMBER));
    while (this.#reader.accept(','));
    const options = readOptions(this.#reader);
    this.#reader.expect(';');
    return { ranges, options };
  }

  #range(max: number): Range {
    const from = this.#reader.integer();
    if (!/[A-Za-z]/.test(this.#reader.next)) return { from, to: from, isSingle: true };
    this.#reader.expectWord('to');
    const isMax = this.#reader.next === 'm';
    if (isMax) this.#reader.expectWord('max');
    return { from, to: isMax ? max : this.#reader.integer(), isSingle: false };
  }
}
