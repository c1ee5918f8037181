/** Finds the differences between two versions of a Protobuf schema. Fields are identified by their numbers. */
import { isCompatible, type Difference, type DifferenceType } from './difference.ts';
import {
  mapTypes,
  SCALAR_TYPES,
  type Enum,
  type Field,
  type Message,
  type ProtoFile,
  type TypeDefinition,
} from './model.ts';
import { mapOf, within, type NamedType, type TypeNames } from './type-names.ts';

export interface ComparedSchema {
  readonly file: ProtoFile;
  readonly types: TypeNames;
}

/** The position of the comparison: the path in messages, and the full name of the enclosing package or message in each schema. */
interface Place {
  readonly path: readonly string[];
  readonly oldScope: string;
  readonly newScope: string;
}

const at = (place: Place, ...path: readonly string[]): Place => ({ ...place, path: [...place.path, ...path] });

const inside = (place: Place, name: string): Place => ({
  path: [...place.path, name],
  oldScope: within(place.oldScope, name),
  newScope: within(place.newScope, name),
});

export const compareProtos = (old: ComparedSchema, update: ComparedSchema): readonly Difference[] =>
  new Comparison(old, update).run();

/** Groups of scalar types with the same encoding. Enums are encoded like integers. */
const SCALAR_GROUPS: readonly (readonly string[])[] = [
  ['int32', 'int64', 'uint32', 'uint64', 'bool', 'enum'],
  ['sint32', 'sint64'],
  ['string', 'bytes'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
  ['float'],
  ['double'],
];

class Comparison {
  readonly #old: ComparedSchema;
  readonly #new: ComparedSchema;
  readonly #differences: Difference[] = [];
  /** Messages that are being compared. They are not compared again, because a message can contain itself. */
  readonly #open = new Set<Message>();
  /** Whether each compared type of a reference is compatible, by old and new name. Many fields can lead to the same type. */
  readonly #referenced = new Map<string, boolean>();

  constructor(old: ComparedSchema, update: ComparedSchema) {
    this.#old = old;
    this.#new = update;
  }

  run(): readonly Difference[] {
    const [oldScope, newScope] = [this.#old.file.package ?? '', this.#new.file.package ?? ''];
    const place = { path: [], oldScope, newScope };
    if (oldScope !== newScope) this.#add('PACKAGE_CHANGED', place);
    this.#compareTypes(this.#old.file.types, this.#new.file.types, place);
    return this.#differences;
  }

  #add(type: DifferenceType, { path }: Place): void {
    this.#differences.push({ type, path: `#/${path.join('/')}` });
  }

  #compareTypes(old: readonly TypeDefinition[], update: readonly TypeDefinition[], place: Place): void {
    const messages = (types: readonly TypeDefinition[]): Message[] => types.filter((type) => type.kind === 'message');
    const enums = (types: readonly TypeDefinition[]): Enum[] => types.filter((type) => type.kind === 'enum');
    const [oldMessages, newMessages] = [messages(old), messages(update)];
    const unmoved = new Set(oldMessages.filter(({ name }, index) => newMessages[index]?.name === name));
    for (const [name, before, after] of pairs(oldMessages, newMessages, (message) => message.name)) {
      const own = inside(place, name);
      if (before !== undefined && after !== undefined) {
        this.#compareMessages(before, after, own);
        if (!unmoved.has(before)) this.#add('MESSAGE_MOVED', own);
      } else if (before !== undefined && mapOf(before) === undefined) this.#add('MESSAGE_REMOVED', own);
      else if (after !== undefined && mapOf(after) === undefined) this.#add('MESSAGE_ADDED', own);
    }
    for (const [name, before, after] of pairs(enums(old), enums(update), (type) => type.name)) {
      const own = inside(place, name);
      if (after === undefined) this.#add('ENUM_REMOVED', own);
      else if (before === undefined) this.#add('ENUM_ADDED', own);
      else this.#compareEnums(before, after, own);
    }
  }

  #compareEnums(old: Enum, update: Enum, place: Place): void {
    for (const [number, before, after] of pairs(old.values, update.values, (value) => value.number)) {
      const own = at(place, `${number}`);
      if (after === undefined) this.#add('ENUM_CONST_REMOVED', own);
      else if (before === undefined) this.#add('ENUM_CONST_ADDED', own);
      else if (before.name !== after.name) this.#add('ENUM_CONST_CHANGED', own);
    }
  }

  #compareMessages(old: Message, update: Message, place: Place): void {
    if (this.#open.has(old)) return;
    this.#open.add(old);
    const [oldFields, newFields] = [membersOf(old), membersOf(update)];
    this.#compareOneofs(old, update, oldFields, place);
    const kept = keptOneofs(old, update);
    for (const [number, before, after] of pairs(oldFields, newFields, ({ field }) => field.number)) {
      const own = at(place, ...(after?.oneof === undefined ? [] : [after.oneof]), `${number}`);
      if (after === undefined) {
        if (before !== undefined) this.#removed(before, kept, place);
      } else if (before === undefined) {
        const isRequired = after.field.label === 'required';
        this.#add(
          after.oneof !== undefined ? 'ONEOF_FIELD_ADDED' : isRequired ? 'REQUIRED_FIELD_ADDED' : 'FIELD_ADDED',
          own,
        );
      } else {
        if (before.oneof !== undefined && after.oneof === undefined) this.#add('ONEOF_FIELD_MOVED_TO_TOP_LEVEL', own);
        if (before.field.name !== after.field.name) this.#add('FIELD_NAME_CHANGED', own);
        this.#compareFieldTypes(before.field, after.field, own);
      }
    }
    this.#compareTypes(old.types, update.types, place);
    this.#open.delete(old);
  }

  /** A oneof can be removed as a whole, but its fields cannot be removed one by one. */
  #removed({ field, oneof }: Member, kept: ReadonlySet<string>, place: Place): void {
    if (oneof === undefined) {
      this.#add(field.label === 'required' ? 'REQUIRED_FIELD_REMOVED' : 'FIELD_REMOVED', at(place, `${field.number}`));
      return;
    }
    if (kept.has(oneof)) this.#add('ONEOF_FIELD_REMOVED', at(place, oneof, `${field.number}`));
  }

  #compareOneofs(old: Message, update: Message, oldFields: readonly Member[], place: Place): void {
    const byNumber = new Map(oldFields.map((member) => [member.field.number, member]));
    for (const { name, fields } of update.oneofs) {
      // Counts the fields of the new oneof that could be set at the same time before. The fields of an old oneof count as one.
      const before = fields.flatMap(({ number }) => byNumber.get(number) ?? []);
      const moved = before.filter(({ oneof }) => oneof === undefined).length;
      const groups = moved + new Set(before.flatMap(({ oneof }) => oneof ?? [])).size;
      if (groups > 1)
        this.#add(moved > 1 ? 'MULTIPLE_FIELDS_MOVED_TO_ONEOF' : 'FIELD_MOVED_TO_EXISTING_ONEOF', at(place, name));
    }
    for (const [name, before, after] of pairs(old.oneofs, update.oneofs, (oneof) => oneof.name)) {
      if (after === undefined) this.#add('ONEOF_REMOVED', at(place, name));
      else if (before === undefined) this.#add('ONEOF_ADDED', at(place, name));
    }
  }

  #compareFieldTypes(old: Pick<Field, 'type' | 'label'>, update: Pick<Field, 'type' | 'label'>, place: Place): void {
    const before = fieldType(old.type, this.#old.types, place.oldScope);
    const after = fieldType(update.type, this.#new.types, place.newScope);
    if (before.kind === 'map' && after.kind === 'map') {
      this.#compareFieldTypes({ type: before.key }, { type: after.key }, place);
      this.#compareFieldTypes({ type: before.value }, { type: after.value }, place);
    } else if (before.kind === 'message' && after.kind === 'message') {
      if (before.type === undefined || after.type === undefined) {
        if (old.type !== update.type) this.#add('FIELD_NAMED_TYPE_CHANGED', place);
      } else this.#compareNamedTypes(before.type, after.type, place);
    } else if (before.kind === 'scalar' && after.kind === 'scalar') {
      if (before.group !== after.group) this.#add('FIELD_SCALAR_KIND_CHANGED', place);
      else if (old.label !== undefined && update.label !== undefined && old.label !== update.label)
        this.#add(
          before.group.includes('string') ? 'FIELD_STRING_OR_BYTES_LABEL_CHANGED' : 'FIELD_NUMERIC_LABEL_CHANGED',
          place,
        );
    } else this.#add('FIELD_KIND_CHANGED', place);
  }

  /** Compares types that a reference defines. Types of the schemas themselves are compared where they are defined. */
  #compareNamedTypes(old: NamedType, update: NamedType, place: Place): void {
    const name = localName(old);
    if (name !== localName(update)) this.#add('FIELD_NAMED_TYPE_CHANGED', place);
    else if (
      !(old.isLocal && update.isLocal) &&
      old.definition.kind === 'message' &&
      update.definition.kind === 'message'
    ) {
      const key = `${old.fullName} ${update.fullName}`;
      if (!this.#referenced.has(key)) {
        const count = this.#differences.length;
        const own = { path: name.split('.'), oldScope: old.fullName, newScope: update.fullName };
        this.#compareMessages(old.definition, update.definition, own);
        this.#referenced.set(key, this.#differences.slice(count).every(isCompatible));
      }
      if (this.#referenced.get(key) === false) this.#add('FIELD_NAMED_TYPE_CHANGED', place);
    }
  }
}

interface Member {
  readonly field: Field;
  /** Name of the oneof that contains the field. */
  readonly oneof?: string;
}

const membersOf = ({ fields, oneofs }: Message): Member[] => [
  ...fields.map((field) => ({ field })),
  ...oneofs.flatMap((oneof) => oneof.fields.map((field) => ({ field, oneof: oneof.name }))),
];

/** The names of the old oneofs whose name or one of whose fields the update still has. */
function keptOneofs(old: Message, update: Message): ReadonlySet<string> {
  const numbers = new Set(membersOf(update).map(({ field }) => field.number));
  const withFields = old.oneofs.filter(({ fields }) => fields.some(({ number }) => numbers.has(number)));
  return new Set([...update.oneofs, ...withFields].map(({ name }) => name));
}

/** Pairs of elements with the same key, sorted by key. */
function pairs<K extends string | number, T>(
  old: readonly T[],
  update: readonly T[],
  keyOf: (element: T) => K,
): [key: K, old: T | undefined, update: T | undefined][] {
  const before = new Map(old.map((element) => [keyOf(element), element]));
  const after = new Map(update.map((element) => [keyOf(element), element]));
  const keys = [...new Set([...before.keys(), ...after.keys()])].sort((a, b) => (a < b ? -1 : 1));
  return keys.map((key) => [key, before.get(key), after.get(key)]);
}

const localName = ({ fullName, package: name }: NamedType): string =>
  name === '' ? fullName : fullName.slice(name.length + 1);

type FieldType =
  | { readonly kind: 'scalar'; readonly group: readonly string[] }
  | { readonly kind: 'map'; readonly key: string; readonly value: string }
  | { readonly kind: 'message'; readonly type: NamedType | undefined };

function fieldType(written: string, types: TypeNames, scope: string): FieldType {
  const found = SCALAR_TYPES.has(written) ? undefined : types.type(written, scope);
  const type = found === undefined ? written : (mapOf(found.definition) ?? written);
  const [key, value] = mapTypes(type) ?? [];
  if (key !== undefined && value !== undefined) return { kind: 'map', key, value };
  const scalar = found?.definition.kind === 'enum' ? 'enum' : type;
  const group = SCALAR_GROUPS.find((names) => names.includes(scalar));
  return group === undefined ? { kind: 'message', type: found } : { kind: 'scalar', group };
}
