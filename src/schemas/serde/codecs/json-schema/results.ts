import type { Check, Failure, Scope } from './check.ts';

/** Most records follow fewer references, and are faster without the maps. */
const FREE_STEPS = 2_000;

interface Result {
  readonly failure: Failure | undefined;
  readonly members: ReadonlySet<string | number> | undefined;
}

/**
 * Remembers the results of referenced schemas during the check of one record. Otherwise each branch of `anyOf` would check the same
 * subtree again, which doubles the time with each level.
 */
export class Results {
  readonly #known = new Map<Check, Map<Scope | undefined, Map<unknown, Result>>>();
  #steps = 0;

  during<T>(work: () => T): T {
    this.#steps = 0;
    try {
      return work();
    } finally {
      if (this.#known.size > 0) this.#known.clear();
    }
  }

  remembering(check: Check): Check {
    return (value, scope, evaluated) => {
      if (++this.#steps < FREE_STEPS) return check(value, scope, evaluated);
      const results = this.#known
        .getOrInsertComputed(check, () => new Map())
        .getOrInsertComputed(scope, () => new Map());
      let result = results.get(value);
      if (result === undefined || (evaluated !== undefined && result.members === undefined)) {
        const members = evaluated && new Set<string | number>();
        results.set(value, (result = { failure: check(value, scope, members), members }));
      }
      for (const member of result.members ?? []) evaluated?.add(member);
      return result.failure;
    };
  }
}
