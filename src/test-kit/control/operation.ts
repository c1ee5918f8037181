import * as v from 'valibot';
import type { ClientReport } from '../../admin/index.ts';
import type { Snapshot } from '../api/index.ts';
import type { Brokers, FaultIds, Ids, Subject } from './ids.ts';
import type { Continuation } from './predicates.ts';
import { about, closedObject, text, whole, type ObjectOf, type Properties, type Schema } from '../../input/index.ts';

export interface KnownObjects {
  readonly brokers: Brokers;
  /** Those of the main broker. */
  readonly clients: () => readonly ClientReport[];
  readonly snapshots: Ids<Snapshot>;
  readonly faults: FaultIds;
  /** The waits that need the answers to their questions. */
  readonly waits: Ids<Continuation>;
}

export type Parameters = Readonly<Record<string, unknown>>;

interface Definition<Needed, Optional, Result> {
  readonly does: string;
  /** Also by retention. */
  readonly canDeleteRecords?: true;
  /** The required parameters. */
  readonly needs?: Needed & Properties;
  readonly takes?: Optional & Properties;
  /** The properties of the response. */
  readonly gives?: Result & Properties;
  /** The properties that only some responses have. */
  readonly mayGive?: Properties;
  readonly run: (
    broker: Subject,
    parameters: NoInfer<ObjectOf<Needed, Optional>>,
    known: KnownObjects,
  ) => NoInfer<Returned<Result>>;
}

type Returned<Result> = unknown extends Result ? void | Promise<void> : ObjectOf<Result> | Promise<ObjectOf<Result>>;

export interface Operation extends Pick<
  Definition<unknown, unknown, unknown>,
  'does' | 'mayGive' | 'canDeleteRecords'
> {
  readonly request: Schema;
  /** The properties of `request`. */
  readonly properties: Properties;
  readonly gives: Properties;
  readonly run: (broker: Subject, parameters: Parameters, known: KnownObjects) => unknown;
}

export type Operations = Readonly<Record<string, Operation>>;

export const forkId = about('The id of a fork; by default, the broker of the command', v.union([text, whole]));

/** The compiler checks `run` against the schemas of the parameters and the response. */
export function operation<Needed, Optional, Result>(definition: Definition<Needed, Optional, Result>): Operation {
  const { needs, takes, gives, run, ...rest } = definition;
  return {
    ...rest,
    request: closedObject(needs ?? {}, { ...takes, broker: forkId }),
    properties: { ...needs, ...takes, broker: forkId },
    gives: gives ?? {},
    run: run as Operation['run'],
  };
}
