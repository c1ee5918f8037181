import type { startHunted } from '../testing/index.ts';

/** The flags of `ottla hunt`. */
export interface HuntFlags {
  readonly app?: string;
  readonly input?: readonly string[];
  readonly results?: string;
  readonly reset?: string;
  readonly port?: number;
  /** In ms. */
  readonly time: number;
  readonly runs?: number;
  readonly seed: number;
  readonly failOnDuplicates?: true;
  readonly allowReordering?: true;
  readonly save: string;
  readonly faults?: string;
  readonly junit?: string;
  readonly contents?: readonly string[];
  readonly config?: ReadonlyMap<string, string>;
}

export interface HuntOptions extends HuntFlags {
  /** The command; empty if `input` replaces it. */
  readonly words: readonly string[];
  /** The command line that tries the saved faults. */
  readonly replay: string;
  /** A parameter, so that the bundle of the hunt has no second copy of the broker. */
  readonly startCluster: typeof startHunted;
}
