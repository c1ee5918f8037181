import type { FaultRule } from './faults.ts';

export interface TurbulenceOptions {
  /** Fixes what happens to the n-th request of each API of a client: 0 to 2147483647. By default, a random one. */
  readonly seed?: number;
}

/** What turbulence has done since its start. */
export interface TurbulenceReport {
  readonly seed: number;
  /** One rule for each changed request, newest first. `addFault` with each, in this order, changes the same requests. */
  readonly faults: readonly FaultRule[];
  /** The number of later changes that `faults` lacks, because it has at most a thousand. */
  readonly omitted: number;
}

export interface TurbulenceMethods {
  /**
   * From now on, often does what a healthy cluster does rarely: loses responses, moves leaders and coordinators, rebalances
   * groups. Returns the seed. `clear`, `reset` and `restore` return to the option `turbulence`.
   * @example
   * broker.startTurbulence({ seed: 7 });
   */
  startTurbulence(options?: TurbulenceOptions): number;
  /**
   * Ends the turbulence, and returns what it has done. Can be called repeatedly.
   * @example
   * const { seed, faults } = broker.stopTurbulence();
   */
  stopTurbulence(): TurbulenceReport;
}
