/** The plan of a run, and its result. */
import type { Finding } from '../../test-kit/index.ts';
import type { FaultEvent } from '../faults/active-faults.ts';
import type { Observed } from '../faults/aim.ts';
import type { Fault } from '../faults/kinds.ts';
import type { Tampered } from '../faults/tampering.ts';
import type { InputOrder } from '../service/input-order.ts';
import type { Life } from '../service/program.ts';
import type { Expected } from './comparing.ts';

export interface Plan {
  readonly name: string;
  readonly faults: readonly Fault[];
  readonly turbulenceSeed?: number;
  /** The faults whose pace of input a calm run imitates. */
  readonly pacedFor?: readonly Fault[];
  /** For the first calm run: whether the application is known to commit, although seldom. */
  readonly commitsSeldom?: boolean;
  /** By default, the partitions take turns. */
  readonly inputOrder?: InputOrder;
  /** For a control. */
  readonly tampered?: Tampered;
  /** For the second calm run, which can end when it has as many results as the first. */
  readonly first?: Run;
  /** For a calm run, in place of `Baseline.startWaitMs`. */
  readonly startWaitMs?: number;
}

/**
 * `waiting`: the command still waited when the application had finished. `out of time`: the time of the hunt was over. `never fetched`: the
 * application has not asked for the records of `--input`. `survived`: its connections have outlived its process.
 */
export type Ending =
  | 'ended'
  | 'waiting'
  | 'stuck'
  | 'out of time'
  | 'unreadable'
  | 'crashed'
  | 'never fetched'
  | 'survived';

/** All facts about a finished run. */
export interface Run extends Observed {
  readonly plan: Plan;
  readonly ending: Ending;
  /** The faults that have happened, in the order in which a replay needs them. */
  readonly faults: readonly Fault[];
  readonly faultEvents: readonly FaultEvent[];
  /** The processes of `--app`, in the order of their starts. */
  readonly instances: readonly Life[];
  /** That of the command, unless the hunt has ended it. Without a command, 0 when the input is sent. */
  readonly exitCode: number | undefined;
  readonly command: Life | undefined;
  readonly findings: readonly Finding[];
  /** Whether a client has sent any request. */
  readonly hasClient: boolean;
  /** Whether the application has fetched only some partitions of a topic of `--input`. */
  readonly skipsPartition: boolean;
  /** Why `--results` has failed. */
  readonly resultsFailure: string | undefined;
  /** The stable names of the compacted topics. */
  readonly compacted: ReadonlySet<string>;
  /** Why a fault has not happened as planned. */
  readonly missed: string | undefined;
  /** Whether a consumer has asked for the record of `plan.tampered`. */
  readonly hasTampered: boolean;
  readonly startMs: number;
  /** When the command and the input began, and when both had ended. */
  readonly commandStartMs: number;
  readonly commandEndMs: number;
  readonly durationMs: number;
}

/** What the calm runs have shown. */
export interface Baseline {
  readonly expected: Expected;
  readonly first: Run;
  /**
   * The second calm run, which shows the application's pace better, because the first may have included a compilation. It is the first run until
   * there is a second.
   */
  readonly second: Run;
  /** The calm runs that have checked a finding. */
  readonly later: readonly Run[];
  /** False if a control has shown that the numbers from 1 on in the results come from the input. */
  readonly mayHaveSerials: boolean;
  /** From the start of the input to the first commit; undefined without one. */
  readonly commitMs: number | undefined;
  /** Whether the application commits all its input. */
  readonly hasCommitted: boolean;
  /** From the end of the command to the last result. */
  readonly pauseMs: number;
  /** The time that an application without a fetch gets for its start. */
  readonly startWaitMs: number;
}
