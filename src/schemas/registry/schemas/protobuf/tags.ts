/** Tags of messages and fields: `tags` in the options `confluent.message_meta` and `confluent.field_meta`. */
import { isProblem, type SchemaEntity, type SchemaProblem, type SchemaTag, type TagChanges } from '../schema-type.ts';
import { changedTags } from '../tags.ts';
import type { Field, Message, Option, OptionValue, ProtoFile, TypeDefinition } from './model.ts';
import { withoutPath } from './normalize-options.ts';
import { itemsOf } from './options.ts';

interface Place extends SchemaEntity {
  readonly element: Message | Field;
  /** The path of a field that includes its oneof. Requests can use either path. */
  readonly longPath?: string;
}

const META = { sr_record: 'confluent.message_meta', sr_field: 'confluent.field_meta' } as const;

export const protoTags = (file: ProtoFile): SchemaTag[] =>
  placesIn(file.types, '')
    .map(({ path, type, element }) => ({ path, type, tags: tagsOf(element) }))
    .filter(({ tags }) => tags.length > 0);

export function withProtoTags(file: ProtoFile, changes: TagChanges): ProtoFile | SchemaProblem {
  const places = placesIn(file.types, '');
  const find = (entity: SchemaEntity): Message | Field | undefined => {
    const path = entity.path.replace(/^\./, '');
    return places.find((each) => each.type === entity.type && (each.path === path || each.longPath === path))?.element;
  };
  const changed = changedTags(changes, find, tagsOf);
  return isProblem(changed) ? changed : { ...file, types: file.types.map((type) => changedType(type, changed)) };
}

function placesIn(types: readonly TypeDefinition[], scope: string): Place[] {
  return types.flatMap((type): Place[] => {
    if (type.kind === 'enum') return [];
    const path = `${scope}${type.name}`;
    const field = (element: Field, oneof?: string): Place => ({
      path: `${path}.${element.name}`,
      type: 'sr_field',
      element,
      ...(oneof !== undefined && { longPath: `${path}.${oneof}.${element.name}` }),
    });
    return [
      { path, type: 'sr_record', element: type },
      ...type.oneofs.flatMap(({ name, fields }) => fields.map((each) => field(each, name))),
      ...type.fields.map((each) => field(each)),
      ...placesIn(type.types, `${path}.`),
    ];
  });
}

const metaOf = (element: Message | Field): string => META['kind' in element ? 'sr_record' : 'sr_field'];

const isNamed = ({ name }: Option, wanted: string): boolean => name.replace(/^\./, '') === wanted;

/** The entries of an option that can be spread over several declarations. */
function entriesOf(element: Message | Field): Map<string, OptionValue> {
  const entries = new Map<string, OptionValue>();
  for (const option of element.options.filter((each) => isNamed(each, metaOf(element)))) {
    const { value } = withoutPath(option);
    for (const [key, entry] of value.kind === 'map' ? value.entries : []) {
      const before = entries.get(key);
      entries.set(key, before === undefined ? entry : { kind: 'list', items: [...itemsOf(before), ...itemsOf(entry)] });
    }
  }
  return entries;
}

function tagsOf(element: Message | Field): readonly string[] {
  const tags = entriesOf(element).get('tags');
  return (tags === undefined ? [] : itemsOf(tags)).flatMap((tag) => (tag.kind === 'string' ? [tag.text] : []));
}

type Changed = ReadonlyMap<Message | Field, readonly string[]>;

function changedType(type: TypeDefinition, changed: Changed): TypeDefinition {
  if (type.kind === 'enum') return type;
  const fields = (of: readonly Field[]): Field[] =>
    of.map((field) => ({ ...field, options: changedOptions(field, changed) }));
  return {
    ...type,
    options: changedOptions(type, changed),
    fields: fields(type.fields),
    oneofs: type.oneofs.map((oneof) => ({ ...oneof, fields: fields(oneof.fields) })),
    types: type.types.map((inner) => changedType(inner, changed)),
  };
}

/** Replaces all declarations of the option by one, in the place of the first. */
function changedOptions(element: Message | Field, changed: Changed): readonly Option[] {
  const tags = changed.get(element);
  if (tags === undefined) return element.options;
  const entries = entriesOf(element);
  if (tags.length === 0) entries.delete('tags');
  else entries.set('tags', { kind: 'list', items: tags.map((text) => ({ kind: 'string', text })) });
  const name = metaOf(element);
  const option: Option = { name, isCustom: true, path: [], value: { kind: 'map', entries } };
  const index = element.options.findIndex((each) => isNamed(each, name));
  const others = element.options.filter((each) => !isNamed(each, name));
  return entries.size === 0 ? others : others.toSpliced(index < 0 ? others.length : index, 0, option);
}
