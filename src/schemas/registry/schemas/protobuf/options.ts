/** Reads options: `deprecated = true` in a .proto file, and `doc: "text"` in the values of options. */
import type { Option, OptionValue } from './model.ts';
import type { ProtoReader } from './reader.ts';

/** The options in brackets after a field, if there are any. */
export function readOptions(reader: ProtoReader): Option[] {
  const options: Option[] = [];
  if (!reader.accept('[')) return options;
  do options.push(readOption(reader, '='));
  while (reader.accept(','));
  reader.expect(']');
  return options;
}

/** @param separator the character between name and value; a colon can be missing before a brace or bracket */
export function readOption(reader: ProtoReader, separator: '=' | ':'): Option {
  const isCustom = reader.accept('(');
  const name = readName(reader);
  if (isCustom) reader.expect(')');
  const path: string[] = [];
  // A name includes the dot before a parenthesis.
  while (reader.next === '.' || reader.next === '(')
    if (reader.accept('(')) {
      path.push(`(${reader.dottedName()})`);
      reader.expect(')');
    } else
      path.push(
        ...reader
          .dottedName()
          .split('.')
          .filter((part) => part !== ''),
      );
  if (separator === '=' || !/[{[<]/.test(reader.next)) reader.expect(separator);
  else reader.accept(separator);
  return { name, isCustom, path, value: readValue(reader) };
}

function readName(reader: ProtoReader): string {
  if (!reader.accept('[')) return reader.dottedName().replace(/\.$/, '');
  const name = reader.extensionName();
  reader.expect(']');
  return `[${name}]`;
}

function readValue(reader: ProtoReader): OptionValue {
  if (reader.isAtString) return { kind: 'string', text: reader.string() };
  if (reader.accept('{')) return readMap(reader, '}');
  if (reader.accept('<')) return readMap(reader, '>');
  if (reader.accept('[')) {
    const items: OptionValue[] = [];
    while (!reader.accept(']')) {
      items.push(readValue(reader));
      if (reader.next !== ']') reader.expect(',');
    }
    return { kind: 'list', items };
  }
  const isNumber = /[\d-]/.test(reader.next);
  return { kind: isNumber ? 'number' : 'word', text: reader.word() };
}

/** The values of a repeated key become a list. */
function readMap(reader: ProtoReader, end: '}' | '>'): OptionValue {
  const values = new Map<string, [OptionValue, ...OptionValue[]]>();
  while (!reader.accept(end)) {
    const { name, value } = readOption(reader, ':');
    if (values.get(name)?.push(value) === undefined) values.set(name, [value]);
    if (!reader.accept(',')) reader.accept(';');
  }
  const entries = new Map<string, OptionValue>();
  for (const [name, all] of values)
    entries.set(name, all.length === 1 ? all[0] : { kind: 'list', items: all.flatMap(itemsOf) });
  return { kind: 'map', entries };
}

export const itemsOf = (value: OptionValue): readonly OptionValue[] => (value.kind === 'list' ? value.items : [value]);
