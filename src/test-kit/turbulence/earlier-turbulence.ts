import type { Turbulence } from './turbulence.ts';

const MAX_KEPT = 100;

/** What turbulence did before each clear, reset or restore. `ottla run` prints it, because any test of its command can be the failed one. */
export class EarlierTurbulence {
  readonly #kept: { readonly number: number; readonly turbulence: Turbulence }[] = [];
  #ends = 0;
  #omitted = 0;

  keep(turbulence: Turbulence | undefined): void {
    if (turbulence === undefined) return;
    this.#ends++;
    if (turbulence.report().faults.length > 0) this.#kept.push({ number: this.#ends, turbulence });
    if (this.#kept.length > MAX_KEPT && this.#kept.shift()) this.#omitted++;
  }

  describeWith(current: Turbulence | undefined): string | undefined {
    if (current === undefined || this.#kept.length === 0) return current?.describe();
    return [
      ...(this.#omitted > 0 ? [`The first ${this.#omitted} lists of turbulence are left out.`] : []),
      ...this.#kept.map(({ number, turbulence }) => `Before clear or reset ${number}: ${turbulence.describe()}`),
      `Afterwards: ${current.describe()}`,
    ].join('\n');
  }
}
