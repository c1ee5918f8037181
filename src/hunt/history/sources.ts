/** Finds the input record that a result stems from, by a word that only this input has. */
import type { StoredRecord, Written } from './history.ts';

/** Such as `order-7`, `order 7` and a UUID. A small number or a time could be in a result by chance. */
const NAMES = /[\w.@-]*(?:\p{L}|\d{5})[\p{L}\w.@-]*(?: \d+(?![\w.:-]))?/gu;
const ALL_WORDS = /[\p{L}\w.@-]+/gu;

export class Sources {
  readonly #pattern: RegExp;
  /** Null for a word that several inputs have. */
  readonly #owners = new Map<string, StoredRecord | null>();

  /** @param trustsNumbers whether a word such as `7` counts */
  constructor(inputs: readonly StoredRecord[], trustsNumbers = false) {
    this.#pattern = trustsNumbers ? ALL_WORDS : NAMES;
    for (const input of inputs)
      for (const word of this.#wordsOf(input)) {
        const owner = this.#owners.get(word);
        if (owner?.content !== input.content) this.#owners.set(word, owner === undefined ? input : null);
      }
  }

  /** Undefined unless the result has words of exactly one input. */
  of(result: Written): { readonly input: StoredRecord; readonly word: string } | undefined {
    const found = this.#wordsOf(result).flatMap((word) => {
      const input = this.#owners.get(word);
      return input ? { input, word } : [];
    });
    return found.every(({ input }) => input === found[0]?.input) ? found[0] : undefined;
  }

  #wordsOf({ key, value }: Written): string[] {
    const text = `${Buffer.from(key ?? '', 'latin1').toString()}\n${value?.toString() ?? ''}`;
    return text.match(this.#pattern) ?? [];
  }
}
