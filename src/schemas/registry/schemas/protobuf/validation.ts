/** Checks names and numbers of types, fields and enum values, with the messages of Confluent's registry. */
import { mapTypes, type Field, type Message, type ProtoFile, type TypeDefinition } from './model.ts';
import { within } from './type-names.ts';

/** The first top-level type that is defined twice. */
export function repeatedType({ types }: ProtoFile): string | undefined {
  const names = new Set<string>();
  const found = types.find(({ name }) => names.size === names.add(name).size);
  return found && `Could not parse Protobuf - ${found.name} is already defined`;
}

/** The first map key that is a floating-point number, bytes or a message. */
export function keyProblem({ types }: ProtoFile): string | undefined {
  const key = types
    .flatMap(fieldsIn)
    .map(({ type }) => mapTypes(type)?.[0])
    .find((type) => type !== undefined && !KEY_TYPE.test(type));
  return key && `map key must be non-byte, non-floating point scalar: ${key}`;
}

const KEY_TYPE = /^(u?int|sint|s?fixed)(32|64)$|^bool$|^string$/;

const fieldsIn = (type: TypeDefinition): Field[] =>
  type.kind === 'enum' ? [] : [...type.fields, ...type.types.flatMap(fieldsIn)];

/** The first problem for which Protobuf's Java library rejects a schema. Only checked with the config `validateFields`. */
export function definitionProblem(file: ProtoFile): string | undefined {
  const scope = file.package ?? '';
  const [problem] = [
    ...typeProblems(file.types, scope),
    ...file.extends.flatMap(({ fields }) => numberProblems(fields, scope)),
  ];
  return problem === undefined ? undefined : `Invalid protobuf schema definition: ${problem}`;
}

const typeProblems = (types: readonly TypeDefinition[], scope: string): string[] =>
  types.flatMap((type) => {
    const name = within(scope, type.name);
    if (type.kind === 'message') return messageProblems(type, name);
    return type.values.length === 0
      ? [`${name}: Enums must contain at least one value.`]
      : repeatedNames(type.values, name);
  });

function messageProblems(message: Message, name: string): string[] {
  const fields = [...message.fields, ...message.oneofs.flatMap((oneof) => oneof.fields)];
  return [
    ...numberProblems(fields, name),
    ...repeatedNames([...fields, ...message.types], name),
    ...typeProblems(message.types, name),
  ];
}

function numberProblems(fields: readonly Field[], scope: string): string[] {
  const names = new Map<number, string>();
  return fields.flatMap(({ name, number }) => {
    const own = within(scope, name);
    if (number <= 0) return [`${own}: Field numbers must be positive integers.`];
    const other = names.get(number);
    names.set(number, other ?? name);
    if (other === undefined) return [];
    return [`${own}: Field number ${number} has already been used in "${scope}" by field "${other}".`];
  });
}

function repeatedNames(elements: readonly { readonly name: string }[], scope: string): string[] {
  const names = new Set<string>();
  return elements.flatMap(({ name }) =>
    names.size === names.add(name).size ? [`${within(scope, name)}: "${name}" is already defined in "${scope}".`] : [],
  );
}
