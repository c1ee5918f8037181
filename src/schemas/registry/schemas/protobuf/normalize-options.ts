/** Normalizes options: sorted by name, with full names of extensions, and with one value for each name. */
import type { Field, Option, OptionValue } from './model.ts';
import { itemsOf } from './options.ts';
import { printValue } from './printer.ts';
import type { TypeNames } from './type-names.ts';

type OptionMap = Extract<OptionValue, { kind: 'map' }>['entries'];

/** Like java.text.DecimalFormat with its default pattern. */
const FORMAT = new Intl.NumberFormat('en-US', {
  maximumFractionDigits: 3,
  useGrouping: false,
  roundingMode: 'halfEven',
});

/** The order of Java's strings. */
export const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

export class OptionNormalizer {
  readonly #types: TypeNames;

  constructor(types: TypeNames) {
    this.#types = types;
  }

  /** @param scope full name of the package, message or enum that contains the options */
  all(options: readonly Option[], scope: string): Option[] {
    const named = options.map((option) => this.#withFullName(option, scope));
    const names = [...new Set(named.map(({ name }) => name))].sort(byText);
    return names.flatMap((name) => {
      const same = named.filter((option) => option.name === name);
      const field = this.#types.extension(`.${name}`, '')?.field;
      const merged =
        field === undefined || field.label === 'repeated'
          ? same
          : [same.reduce((first, second) => this.#merged(field, first, second, scope))];
      return merged.map((option) => ({ ...option, value: this.#value(option.value, scope) }));
    });
  }

  /** `(meta).doc = "x"` becomes `(full.name.of.meta) = { doc: "x" }`. */
  #withFullName(option: Option, scope: string): Option {
    const extension = option.isCustom ? this.#types.extension(option.name, scope) : undefined;
    return extension === undefined ? option : { ...withoutPath(option), name: extension.fullName };
  }

  #merged(field: Field, first: Option, second: Option, scope: string): Option {
    const last = withoutPath(second);
    if (first.value.kind !== 'map' || last.value.kind !== 'map') return last;
    return { ...last, value: this.#mergedMaps(field, first.value.entries, last.value.entries, scope) };
  }

  #mergedMaps(container: Field | undefined, first: OptionMap, second: OptionMap, scope: string): OptionValue {
    const fields = this.#fieldsOf(container, scope);
    const entries = new Map(first);
    for (const [key, value] of second) {
      const previous = entries.get(key);
      const field = fields.find(({ name }) => name === key);
      entries.set(key, previous === undefined ? value : this.#mergedValues(field, previous, value, scope));
    }
    return { kind: 'map', entries };
  }

  /** Keeps the last value of a singular field, and all values of a repeated or unknown one. */
  #mergedValues(field: Field | undefined, first: OptionValue, second: OptionValue, scope: string): OptionValue {
    if (field === undefined || field.label === 'repeated') {
      const distinct = new Map([...itemsOf(first), ...itemsOf(second)].map((item) => [printValue(item), item]));
      return { kind: 'list', items: [...distinct.values()] };
    }
    const isMessage = this.#types.type(field.type, scope)?.definition.kind === 'message';
    return isMessage && first.kind === 'map' && second.kind === 'map'
      ? this.#mergedMaps(field, first.entries, second.entries, scope)
      : second;
  }

  #fieldsOf(container: Field | undefined, scope: string): readonly Field[] {
    const type = container && this.#types.type(container.type, scope)?.definition;
    return type?.kind === 'message' ? [...type.fields, ...type.oneofs.flatMap(({ fields }) => fields)] : [];
  }

  #value(value: OptionValue, scope: string): OptionValue {
    if (value.kind === 'number') return { kind: 'number', text: formatNumber(value.text) };
    if (value.kind === 'list') return { kind: 'list', items: value.items.map((item) => this.#item(item, scope)) };
    if (value.kind !== 'map') return value;
    const entries = [...value.entries]
      .filter(([, entry]) => entry.kind !== 'list' || entry.items.length > 0)
      .map(([key, entry]) => [this.#key(key, scope), this.#item(entry, scope)] as const)
      .sort(([a], [b]) => byText(a, b));
    return { kind: 'map', entries: new Map(entries) };
  }

  /** Replaces a list with one item by the item. */
  #item(value: OptionValue, scope: string): OptionValue {
    const [first, ...others] = value.kind === 'list' ? value.items : [];
    return first !== undefined && others.length === 0 ? this.#item(first, scope) : this.#value(value, scope);
  }

  #key(key: string, scope: string): string {
    const extension = key.startsWith('[') ? this.#types.extension(key.slice(1, -1), scope) : undefined;
    return extension === undefined ? key : `[${extension.fullName}]`;
  }
}

export function withoutPath(option: Option): Option {
  const value = option.path.reduceRight<OptionValue>(
    (inner, name) => ({ kind: 'map', entries: new Map([[name.replace(/^\(\.?(.*)\)$/, '[$1]'), inner]]) }),
    option.value,
  );
  return { ...option, path: [], value };
}

/** Normalizes numbers, also hexadecimal and octal ones, exponents and the suffixes f and d. Other texts are unchanged. */
function formatNumber(text: string): string {
  const [, sign, digits] = /^(-?)(0[xX][0-9a-fA-F]+|0[0-7]*|[1-9]\d*)$/.exec(text) ?? [];
  if (sign !== undefined && digits !== undefined) return `${sign}${BigInt(digits.replace(/^0(?=\d)/, '0o'))}`;
  const value = Number(text.replace(/[fFdD]$/, ''));
  return Number.isFinite(value) ? FORMAT.format(value) : text;
}
