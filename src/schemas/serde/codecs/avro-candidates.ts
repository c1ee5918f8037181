import type { Type, types } from 'avsc';
import { definitionOf } from './avro-types.ts';
import { hasFields, type Fields } from './objects.ts';

/** The fields of a record, with the symbols of those that are enums. */
type Shape = ReadonlyMap<string, { readonly isRequired: boolean; readonly symbols: readonly unknown[] | undefined }>;

const shapeOf = (record: Type): Shape =>
  new Map(
    definitionOf(record).fields?.map((field, at) => {
      const { symbols } = definitionOf((record as types.RecordType).fields[at]?.type as Type);
      return [field.name, { isRequired: field.default === undefined, symbols }];
    }),
  );

const namesIn = (value: Fields): string[] => Object.keys(value).filter((name) => value[name] !== undefined);

/** Finds the branches of a union that a value may fit, without the exception that an attempt at each of the others would cost. */
export class Candidates<Branch extends { readonly type: Type }> {
  readonly #all: readonly Branch[];
  readonly #maps: Branch[] = [];
  readonly #others: Branch[] = [];
  readonly #shapes = new Map<Branch, Shape>();
  /** The records that have a field. */
  readonly #byField = new Map<string, Branch[]>();

  constructor(branches: readonly Branch[]) {
    this.#all = branches;
    for (const branch of branches) {
      const kind = definitionOf(branch.type).type;
      if (kind === 'record') this.#shapes.set(branch, shapeOf(branch.type));
      else (kind === 'map' ? this.#maps : this.#others).push(branch);
      for (const name of this.#shapes.get(branch)?.keys() ?? [])
        this.#byField.set(name, [...(this.#byField.get(name) ?? []), branch]);
    }
  }

  of(value: unknown): readonly Branch[] {
    if (!hasFields(value))
      return this.#others.filter(({ type }) => definitionOf(type).symbols?.includes(value as string) ?? true);
    const names = namesIn(value);
    let fewest: readonly Branch[] | undefined;
    for (const name of names) {
      const records = this.#byField.get(name) ?? [];
      if (records.length < (fewest?.length ?? Infinity)) fewest = records;
    }
    const mayFit = (branch: Branch): boolean => {
      const shape = this.#shapes.get(branch) as Shape;
      for (const [name, { isRequired, symbols }] of shape) {
        const given = Object.hasOwn(value, name) ? value[name] : undefined;
        if (given === undefined ? isRequired : symbols?.includes(given) === false) return false;
      }
      return names.every((name) => shape.has(name));
    };
    return [...(fewest ?? [...this.#shapes.keys()]).filter(mayFit), ...this.#maps];
  }

  /** The branches whose refusals say best what is wrong: the records that have most of the value's fields. */
  closestTo(value: unknown): readonly Branch[] {
    if (!hasFields(value) || this.#shapes.size === 0) return this.#all;
    const names = namesIn(value);
    const scores = [...this.#shapes.values()].map((shape) => names.filter((name) => shape.has(name)).length);
    const best = Math.max(...scores);
    return [...this.#shapes.keys()].filter((_, at) => scores[at] === best);
  }
}
