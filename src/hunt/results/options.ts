import type { Dependency } from '../service/dependencies.ts';

/** The flags of `ottla hunt`. */
export interface HuntFlags {
  readonly app?: string;
  readonly input?: readonly string[];
  readonly results?: string;
  readonly reset?: string;
  readonly kill?: string;
  readonly dependency?: readonly string[];
  readonly port?: number;
  readonly schemaRegistryPort?: number;
  /** In ms. */
  readonly wait: number;
  /** In ms. */
  readonly time: number;
  readonly runs?: number;
  readonly only?: readonly string[];
  readonly seed: number;
  readonly failOnDuplicates?: true;
  readonly failOnStop?: true;
  readonly allowReordering?: true;
  readonly save: string;
  readonly faults?: string;
  readonly junit?: string;
  readonly contents?: readonly string[];
  /** False with `--no-project-file`. */
  readonly projectFile?: boolean;
  readonly config?: ReadonlyMap<string, string>;
}

export interface HuntOptions extends HuntFlags {
  /** The command; empty if `input` replaces it. */
  readonly words: readonly string[];
  /** The project's file, which is the first of `contents`. */
  readonly projectPath?: string | undefined;
  /** Whether neither `--time` nor `--runs` says how long to search. */
  readonly hasDefaultLength: boolean;
  readonly dependencies: readonly Dependency[];
  /** The ids of the scenarios that `only` names. */
  readonly scenarioIds?: readonly string[];
  /** The command line that tries the faults of this file. Without a file, it searches. */
  readonly commandLine: (faultsFile?: string) => string;
}

/** What the steps of one hunt share. */
export interface Session {
  readonly options: HuntOptions;
  /** The end of `--time`. */
  readonly endMs: number;
  /** Prints a line of progress. */
  readonly say: (text: string) => void;
}
