import { isPlainObject } from '../../serde/index.ts';
import { Refusal } from './refusal.ts';

/** Strings of the protocol have a length of 16 bits. */
const MAX_NAME_BYTES = 32_767;
export const INT32_MAX = 2 ** 31 - 1;

/** The input of a call. Each method throws a Refusal that names the field. */
export class Fields {
  readonly all: Readonly<Record<string, unknown>>;

  constructor(json: unknown, what = 'the body') {
    if (!isPlainObject(json)) throw new Refusal('invalid', `${what} must be an object`);
    this.all = json;
  }

  has(name: string): boolean {
    return (this.all[name] ?? null) !== null;
  }

  /** Text of any length. */
  content(name: string): string {
    const value = this.all[name];
    return typeof value === 'string' ? value : refuse(name, 'text');
  }

  text(name: string): string {
    const value = this.content(name);
    return Buffer.byteLength(value) <= MAX_NAME_BYTES ? value : refuse(name, `at most ${MAX_NAME_BYTES} bytes long`);
  }

  number(name: string): number {
    const value = this.all[name];
    return typeof value === 'number' && Number.isFinite(value) ? value : refuse(name, 'a number');
  }

  whole(name: string, lowest = 0, highest = Number.MAX_SAFE_INTEGER): number {
    const value = this.all[name];
    const isValid = typeof value === 'number' && Number.isInteger(value) && value >= lowest && value <= highest;
    return isValid ? value : refuse(name, `a whole number from ${lowest} to ${highest}`);
  }

  optionalWhole(name: string, lowest?: number, highest?: number): number | undefined {
    return this.has(name) ? this.whole(name, lowest, highest) : undefined;
  }

  oneOf<const C extends string>(name: string, choices: readonly C[]): C {
    return choices.find((each) => each === this.all[name]) ?? refuse(name, `one of ${choices.join(', ')}`);
  }

  object(name: string): Fields {
    return new Fields(this.all[name], name);
  }

  /** An object whose properties `read` takes one by one. */
  map<T>(name: string, read: (fields: Fields, key: string) => T): Record<string, T> {
    const fields = this.object(name);
    return Object.fromEntries(Object.keys(fields.all).map((key) => [key, read(fields, key)]));
  }

  list(name: string): Fields[] {
    const value = this.all[name];
    return Array.isArray(value) ? value.map((each) => new Fields(each, `each of ${name}`)) : refuse(name, 'a list');
  }
}

function refuse(name: string, wanted: string): never {
  throw new Refusal('invalid', `${name} must be ${wanted}`);
}
