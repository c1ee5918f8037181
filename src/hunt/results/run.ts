/** The plan of a run, and its result. */
import type { Finding } from '../../testing/index.ts';
import type { Expected } from './comparing.ts';
import type { Input } from '../service/input.ts';
import type { Application, Books } from '../history/history.ts';
import type { Relayed } from '../service/relay.ts';
import type { HuntRule } from '../faults/rules.ts';
import type { Withheld } from '../faults/withholding.ts';

export interface Plan {
  readonly name: string;
  readonly rules: readonly HuntRule[];
  readonly turbulenceSeed?: number;
  /** The rules whose pace of input a calm run imitates. */
  readonly pacedFor?: readonly HuntRule[];
  /** Whether an earlier run has shown that the missing results do not come late. */
  readonly isReplay?: boolean;
  /** For a control. */
  readonly withheld?: Withheld;
  /** For the second calm run, which can end when it has as many results as the first. */
  readonly first?: Run;
  /** For a calm run, in place of `Calm.startWaitMs`. */
  readonly startWaitMs?: number;
}

export interface Event {
  readonly atMs: number;
  readonly text: string;
  readonly rule?: HuntRule;
  /** Whether the event is the end of a dependency's outage. Other events without a rule are those of instances. */
  readonly isOfRelay?: boolean;
}

/**
 * `waiting`: the command still waited when the application had finished. `late`: the time of the hunt was over. `deaf`: the
 * application has not asked for the records of `--input`. `survived`: its connections have outlived its process.
 */
export type Ending = 'ended' | 'waiting' | 'stuck' | 'late' | 'unreadable' | 'crashed' | 'deaf' | 'survived';

/** All that the hunt knows of a run that is over. */
export interface Run {
  readonly plan: Plan;
  readonly ending: Ending;
  readonly ledger: Books;
  readonly events: readonly Event[];
  /** The rules that have changed a request, in the order in which a replay needs them. */
  readonly rules: readonly HuntRule[];
  /** That of the command, unless the hunt has ended it. Without a command, 0 when the input is sent. */
  readonly exitCode: number | undefined;
  readonly commandLines: readonly string[];
  readonly appLines: readonly string[];
  readonly findings: readonly Finding[];
  /** Whether a client has sent any request. */
  readonly hasClient: boolean;
  /** Why `--results` has failed. */
  readonly resultsFailure: string | undefined;
  readonly application: Application;
  /** The records of `--input`. */
  readonly input: Input;
  /** The stable names of the compacted topics. */
  readonly compacted: ReadonlySet<string>;
  readonly dependencies: readonly Relayed[];
  /** Why a fault has not happened as planned. */
  readonly missed: string | undefined;
  /** Whether a consumer has asked for the record of `plan.withheld`. */
  readonly hasWithheld: boolean;
  readonly startMs: number;
  /** When the command and the input began, and when both had ended. */
  readonly commandStartMs: number;
  readonly commandEndMs: number;
  readonly durationMs: number;
}

/** What the calm runs have shown. */
export interface Calm {
  readonly expected: Expected;
  readonly first: Run;
  /** The first run may have compiled the application, so this one says more about its pace. */
  readonly second: Run;
  /** The calm runs that have checked a finding. */
  readonly later: readonly Run[];
  /** From the start of the input to the first commit; undefined without one. */
  readonly commitMs: number | undefined;
  /** Whether the application commits all its input. */
  readonly hasCommitted: boolean;
  /** From the end of the command to the last result. */
  readonly pauseMs: number;
  /** The time that an application without a fetch gets for its start. */
  readonly startWaitMs: number;
}
