/** A change that loses data is planned first. The console and the commands show its preview, and then run that plan. */
import { ErrorCode } from '../../wire/index.ts';
import { KafkaError } from '../../client/index.ts';

export interface Preview {
  /** Whole sentences. */
  readonly effects: readonly string[];
  readonly losesRecords: boolean;
  /** Why the plan cannot run now. */
  readonly obstacle?: string | undefined;
}

/** A change, as it follows from a request and from the cluster as it is now. */
export interface Change<Shown extends Preview = Preview> {
  readonly shown: Shown;
  /** What must not have changed when the user confirms. */
  readonly basis: unknown;
  /** Set if the earlier preview that the planner was given no longer holds, although its basis may be the same. */
  readonly outdatesEarlier?: boolean;
  /** Resolves to a sentence about the result. */
  readonly run: () => Promise<string>;
}

/** The error for a request that has no plan. */
export const invalid = (detail: string): KafkaError => new KafkaError(ErrorCode.INVALID_REQUEST, undefined, detail);
