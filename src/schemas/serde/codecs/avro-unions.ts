/**
 * The value of a union is plain if that form selects its branch, and otherwise `{ "branch": value }`. Reading and printing use the same
 * selection, so a printed value is always read back into its branch.
 */
import { types } from 'node:util';
import type { Type, types as avscTypes } from 'avsc';
import { annotated } from '../annotated.ts';
import { exactJson, numberText, parseExactJson, signedJson } from '../exact-json.ts';
import { misfit } from '../scalars.ts';
import { binaryTypeOf, timeTypeOf } from './avro-logical.ts';
import { isTimeText, type Convert, type Form } from './avro-scalars.ts';
import { definitionOf, type Definition } from './avro-types.ts';
import { Candidates } from './avro-candidates.ts';
import { attempt, hasFields } from './objects.ts';

export interface Branch {
  readonly type: Type;
  /** In users' values. */
  readonly name: string;
  /** In the values of avsc. */
  readonly key: string;
  readonly write: Convert;
  /** Its place in NUMBERS, or -1. */
  readonly rank: number;
  readonly isUsual: (value: unknown) => boolean;
}

interface Fit {
  readonly branch: Branch;
  readonly converted: unknown;
}

/** A number is the same in each of these types, so it selects the first that it fits. */
const NUMBERS: readonly unknown[] = ['int', 'long', 'double', 'float'];
const MAX_SHOWN_LENGTH = 60;
const MAX_REASONS = 4;

/** Whether a value has the kind of JSON in which a type is printed. Other forms, such as digits as text, count only if no such branch fits. */
function usualValuesOf(definition: Definition): Branch['isUsual'] {
  const { type } = definition;
  if (timeTypeOf(definition) !== undefined) return isTimeText;
  if (type === 'int' || type === 'long')
    return (value) => typeof value === 'bigint' || (Number.isInteger(value) && !Object.is(value, -0));
  if (type === 'float' || type === 'double')
    return (value) => typeof value === 'number' || numberText(value) !== undefined;
  if (type === 'record' || type === 'map') return hasFields;
  if (type === 'array') return Array.isArray;
  if (type === 'null' || type === 'boolean') return (value) => type === (value === null ? 'null' : typeof value);
  if (!isBinary(definition) || binaryTypeOf(definition) !== undefined) return (value) => typeof value === 'string';
  return (value) =>
    typeof value === 'string' ? value.length % 4 === 0 && /^[A-Za-z\d+/]*=?=?$/.test(value) : types.isUint8Array(value);
}

const isBinary = ({ type }: Definition): boolean => type === 'bytes' || type === 'fixed';

export class Union {
  readonly branches: readonly Branch[];
  readonly #candidates: Candidates<Branch>;
  /** Also by the ends of a name that only one branch has. */
  readonly #byName = new Map<string, Branch | undefined>();
  /** Set for a union of null and one other type. */
  readonly #optional: Branch | undefined;

  constructor(union: Type, writerOf: (type: Type) => Convert) {
    this.branches = (union as avscTypes.WrappedUnionType).types.map((type) => {
      const [definition, key = ''] = [definitionOf(type), type.branchName];
      const rank = timeTypeOf(definition) === undefined ? NUMBERS.indexOf(definition.type) : -1;
      return {
        type,
        name: definition.name ?? key,
        key,
        write: writerOf(type),
        rank,
        isUsual: usualValuesOf(definition),
      };
    });
    this.#candidates = new Candidates(this.branches.toSorted((one, other) => one.rank - other.rank));
    for (const branch of this.branches)
      for (const { index } of branch.name.matchAll(/\./g)) {
        const end = branch.name.slice(index + 1);
        this.#byName.set(end, this.#byName.has(end) ? undefined : branch);
      }
    for (const branch of this.branches) this.#byName.set(branch.name, branch);
    const others = this.branches.filter(({ key }) => key !== 'null');
    this.#optional = others.length === 1 && this.branches.length === 2 ? others[0] : undefined;
  }

  /** Reads `{ "branch": value }`. A name needs no namespace if only one branch has it. */
  named(value: unknown): { readonly branch: Branch; readonly inner: unknown } | undefined {
    const [name, second] = hasFields(value) ? Object.keys(value) : [];
    if (name === undefined || second !== undefined) return undefined;
    const branch = this.#byName.get(name);
    return branch && { branch, inner: Reflect.get(value as object, name) };
  }

  /** Returns the value for avsc. Throws unless it selects exactly one branch. */
  write(value: unknown, form: Form): unknown {
    if (this.#optional !== undefined && this.named(value) === undefined)
      return value === null ? null : { [this.#optional.key]: this.#optional.write(value, form) };
    const { branch, converted } = this.select(value, form);
    return converted === null ? null : { [branch.key]: converted };
  }

  select(value: unknown, form: Form): Fit {
    const reasons: string[] = [];
    const fitOf = (branch: Branch, inner = value): Fit | undefined => {
      try {
        return { branch, converted: branch.write(inner, form) };
      } catch (error) {
        if (branch.key !== 'null') reasons.push((error as Error).message);
        return undefined;
      }
    };
    if (form === 'default')
      for (const branch of this.branches) {
        const isOther = typeof value === 'string' && !branch.isUsual(value) && !isBinary(definitionOf(branch.type));
        const fit = isOther ? undefined : fitOf(branch);
        if (fit !== undefined) return fit;
      }
    const named = this.named(value);
    const namedFit = named && fitOf(named.branch, named.inner ?? null);
    if (namedFit !== undefined && form !== 'plain') return namedFit;
    const fits = this.#plainFits(value, fitOf);
    // A value that needs its name has no other form.
    if (named && namedFit && (fits.length === 0 || this.needsName(named.branch, named.inner))) return namedFit;
    if (fits[0] === undefined) {
      if (reasons.length === 0) for (const branch of this.#candidates.closestTo(value)) fitOf(branch);
      throw reasons.length === 0
        ? misfit(value, 'in the union')
        : new Error([...new Set(reasons)].slice(0, MAX_REASONS).join('; '));
    }
    if (fits.length === 1 && namedFit === undefined) return fits[0];
    const forms = fits.map(({ branch }) => `{"${branch.name}":${shown(value)}}`);
    if (namedFit !== undefined) forms.unshift(shown(named?.inner));
    throw new Error(`the value fits the union in several ways: write ${forms.join(' or ')}`);
  }

  /** The plain form of a value of a branch, or that with its name. */
  print(branch: Branch, value: unknown): unknown {
    return this.needsName(branch, value) ? annotated({ [branch.name]: value }, value) : value;
  }

  needsName(own: Branch, value: unknown): boolean {
    const named = this.named(value);
    if (named === undefined && this.#optional !== undefined) return false;
    // The other branches get the value as it is read from its JSON, where the double 1e17 is an exact integer.
    const fitOf = (branch: Branch, inner = value): Fit | undefined =>
      attempt(() => ({ branch, converted: branch.write(parseExactJson(signedJson(inner)), 'plain') }));
    if (named !== undefined && fitOf(named.branch, named.inner ?? null) !== undefined) return true;
    const fits = this.#plainFits(value, (branch) => (branch === own ? { branch, converted: value } : fitOf(branch)), 2);
    return fits.length > 1 || fits[0]?.branch !== own;
  }

  #plainFits(value: unknown, fitOf: (branch: Branch) => Fit | undefined, most = MAX_REASONS): Fit[] {
    const [fits, candidates] = [[] as Fit[], this.#candidates.of(value)];
    for (const isUsual of [true, false]) {
      for (const branch of candidates) {
        const fit = branch.isUsual(value) === isUsual ? fitOf(branch) : undefined;
        if (fit !== undefined) fits.push(fit);
        // Further branches would not make the value less ambiguous.
        if (fit !== undefined && (branch.rank >= 0 || fits.length >= most)) break;
      }
      if (fits.length > 0) break;
    }
    return fits;
  }
}

function shown(value: unknown): string {
  const json = types.isUint8Array(value) ? undefined : attempt(() => exactJson(value));
  return json === undefined || json.length > MAX_SHOWN_LENGTH ? '...' : json;
}
