/** All kinds of fault. A new kind needs its file, and an entry in the union and in both lists. */
import { BAD_RECORD, type BadRecord } from './bad-record.ts';
import { BROKEN_CONNECTION, type BrokenConnection } from './broken-connection.ts';
import { BROKER_OUTAGE, type BrokerOutage } from './broker-outage.ts';
import { DEPENDENCY_FAILURE, type DependencyFailure } from './dependency-failure.ts';
import { DEPLOYMENT, type Deployment } from './deployment.ts';
import type { FaultKind, Scenario } from './fault.ts';
import { FREEZE, type Freeze } from './freeze.ts';
import { KILL, type Kill } from './kill.ts';
import { REGISTRY_OUTAGE, type RegistryOutage } from './registry-outage.ts';
import { REQUEST_FAULT, type RequestFault } from './request-fault.ts';

export type Fault =
  | BadRecord
  | RegistryOutage
  | Freeze
  | BrokenConnection
  | DependencyFailure
  | Kill
  | Deployment
  | BrokerOutage
  | RequestFault;

/** A saved rule belongs to the first kind that reads it. The last one reads all. */
const KINDS: readonly FaultKind<Fault>[] = [
  BAD_RECORD,
  REGISTRY_OUTAGE,
  FREEZE,
  BROKEN_CONNECTION,
  DEPENDENCY_FAILURE,
  KILL,
  DEPLOYMENT,
  BROKER_OUTAGE,
  REQUEST_FAULT,
];

/**
 * Sorted by the number of bugs of the compat suite and the manual that each kind finds per second of its run. A bug counts mainly for the
 * first kind that finds it. Kinds with many faults in one run count less, because their findings need replays.
 */
const ORDER = `
  dependency-restart dependency-failed-request registry-lookup kill-after-commit kill-before-commit tombstone sigterm freeze
  rolling-deployment dependency-hang slow-coordinator dependency-outage dependency-cut moving-leaders writes-in-doubt
  failing-writes bad-record kill-at-work turbulence broker-outage registry-subject dependency-stall
  dependency-long-outage broker-long-outage broker-longest-outage`.split(/\s+/);

/** All scenarios, in the order in which a search tries them. */
export const SCENARIOS: readonly Scenario<Fault>[] = KINDS.flatMap(({ scenarios }) => scenarios).sort(
  (one, other) => ORDER.indexOf(one.id) - ORDER.indexOf(other.id),
);

/** Throws for an invalid rule. */
export function faultOf(rule: object): Fault {
  const kinds = Object(rule) === rule ? KINDS : [REQUEST_FAULT];
  return kinds.reduce<Fault | undefined>((fault, { read }) => fault ?? read(rule), undefined) as Fault;
}

/** The ids for a word of `--only`: an id, the first part of several, or a name in the report. Throws if there is none. */
export function idsNamed(word: string): string[] {
  const exact = SCENARIOS.filter(({ id, name }) => id === word || name === word);
  const named = exact.length > 0 ? exact : SCENARIOS.filter(({ id }) => id.startsWith(`${word}-`));
  if (named.length > 0) return named.map(({ id }) => id);
  throw new Error(`${word} is no kind of fault. The kinds are ${SCENARIOS.map(({ id }) => id).join(', ')}`);
}
