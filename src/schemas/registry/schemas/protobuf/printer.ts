/** Prints a .proto file with the order and white space of Confluent's registry, because only equal texts share an id. */
import {
  isEdition,
  MAX_ENUM_NUMBER,
  MAX_FIELD_NUMBER,
  type Enum,
  type Extend,
  type Extensions,
  type Field,
  type Group,
  type Message,
  type Method,
  type MethodType,
  type Oneof,
  type Option,
  type OptionValue,
  type ProtoFile,
  type Range,
  type Reserved,
  type Service,
  type TypeDefinition,
} from './model.ts';
import { escaped } from './strings.ts';

export function printProto(file: ProtoFile): string {
  const keyword = isEdition(file.syntax) ? 'edition' : 'syntax';
  // Editions write reserved names without quotes.
  const quote = isEdition(file.syntax) ? '' : '"';
  return [
    file.syntax === undefined ? '' : `${keyword} = "${file.syntax}";\n`,
    file.package === undefined ? '' : `package ${file.package};\n`,
    ...sections([
      [
        ...printImports('import', file.imports),
        ...printImports('import public', file.publicImports),
        ...printImports('import weak', file.weakImports),
        ...printImports('import option', file.optionImports),
      ],
      file.options.map(printOption),
      printTypes(file.types, quote),
      file.extends.map(printExtend),
      file.services.map(printService),
    ]),
  ].join('');
}

const printImports = (keywords: string, names: readonly string[]): string[] =>
  names.map((name) => `${keywords} "${escaped(name)}";\n`);

/** Begins each section that is not empty with a line break. */
const sections = (parts: readonly (readonly string[])[]): string[] =>
  parts.filter((part) => part.length > 0).map((part) => `\n${part.join('')}`);

const block = (head: string, parts: readonly (readonly string[])[]): string =>
  `${head} {${sections(parts.map((part) => part.map(indent))).join('')}}\n`;

/** Empty lines are indented too, as in Confluent's registry. */
const indent = (text: string): string => `  ${text.replace(/\n$/, '').replaceAll('\n', '\n  ')}\n`;

const printTypes = (types: readonly TypeDefinition[], quote: string): string[] => [
  ...types.filter((type) => type.kind === 'message').map((type) => printMessage(type, quote)),
  ...types.filter((type) => type.kind === 'enum').map((type) => printEnum(type, quote)),
];

const headOf = ({ visibility, kind, name }: TypeDefinition): string =>
  `${visibility === undefined ? '' : `${visibility} `}${kind} ${name}`;

const printMessage = (message: Message, quote: string): string =>
  block(headOf(message), [
    message.reserved.map((values) => printReserved(values, quote, MAX_FIELD_NUMBER)),
    message.options.map(printOption),
    message.fields.map(printField),
    message.oneofs.map(printOneof),
    message.groups.map(printGroup),
    message.extensions.map(printExtensions),
    message.extends.map(printExtend),
    printTypes(message.types, quote),
  ]);

const printEnum = (type: Enum, quote: string): string =>
  block(headOf(type), [
    [
      ...type.reserved.map((values) => printReserved(values, quote, MAX_ENUM_NUMBER)),
      ...type.options.map(printOption),
      ...type.values.map((value) => `${value.name} = ${value.number}${printOptions(value.options)};\n`),
    ],
  ]);

const printOneof = ({ name, options, fields, groups }: Oneof): string =>
  block(`oneof ${name}`, [options.map(printOption), fields.map(printField), groups.map(printGroup)]);

const printGroup = ({ label, name, number, fields }: Group): string =>
  block(`${label === undefined ? '' : `${label} `}group ${name} = ${number}`, [fields.map(printField)]);

const printExtend = ({ type, fields }: Extend): string => block(`extend ${type}`, [fields.map(printField)]);

const printField = ({ label, type, name, number, options }: Field): string =>
  `${label === undefined ? '' : `${label} `}${type} ${name} = ${number}${printOptions(options)};\n`;

const printReserved = (values: readonly Reserved[], quote: string, max: number): string =>
  `reserved ${values.map((value) => (typeof value === 'string' ? printName(value, quote) : printRange(value, max))).join(', ')};\n`;

const printName = (name: string, quote: string): string =>
  /^[A-Za-z_]\w*$/.test(name) ? quote + name + quote : `"${escaped(name)}"`;

const printExtensions = ({ ranges, options }: Extensions): string =>
  `extensions ${ranges.map((range) => printRange(range, MAX_FIELD_NUMBER)).join(', ')}${printOptions(options)};\n`;

const printRange = ({ from, to, isSingle }: Range, max: number): string =>
  isSingle ? `${from}` : `${from} to ${to < max ? to : 'max'}`;

const printService = ({ name, options, methods }: Service): string =>
  block(`service ${name}`, [options.map(printOption), methods.map(printMethod)]);

function printMethod({ name, request, response, options }: Method): string {
  const body = options.length === 0 ? '' : ` {\n${options.map((option) => indent(printOption(option))).join('')}}`;
  return `rpc ${name} (${printMethodType(request)}) returns (${printMethodType(response)})${body};\n`;
}

const printMethodType = ({ type, isStream }: MethodType): string => (isStream ? `stream ${type}` : type);

const printOption = (option: Option): string => `option ${assignment(option)};\n`;

const printOptions = (options: readonly Option[]): string =>
  options.length === 0 ? '' : ` ${list(options.map(assignment))}`;

function assignment({ name, isCustom, path, value }: Option): string {
  const target = [isCustom ? `(${name})` : name, ...path].join('.');
  return `${target} = ${value.kind === 'list' ? list(value.items.map(printValue)) : printValue(value)}`;
}

/** A list with a single item is printed in one line. */
const list = (items: readonly string[]): string => (items.length === 1 ? `[${items[0]}]` : lines('[', items, ']'));

export function printValue(value: OptionValue): string {
  if (value.kind === 'string') return `"${escaped(value.text)}"`;
  if (value.kind === 'list') return lines('[', value.items.map(printValue), ']');
  if (value.kind !== 'map') return value.text;
  return lines(
    '{',
    [...value.entries].map(([key, entry]) => `${key}: ${printValue(entry)}`),
    '}',
  );
}

const lines = (open: string, items: readonly string[], close: string): string =>
  `${open}\n${items.map((item, index) => indent(index < items.length - 1 ? `${item},` : item)).join('')}${close}`;
