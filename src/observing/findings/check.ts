import type { MemoryBudget, RecentMap } from '../../server/index.ts';
import type { FindingKind } from '../api/index.ts';
import type { Account, AccountListener } from '../traffic/account.ts';
import type { Outcome } from '../traffic/outcome.ts';
import type { Exchange } from '../traffic/exchange.ts';
import type { Link, SeenRequest } from '../traffic/clients.ts';
import type { Report } from './report.ts';
import type { StoredRecords } from '../traffic/stored-records.ts';

export interface CheckContext {
  readonly report: Report;
  readonly stored: StoredRecords;
  readonly account: Account;
  /** The checks of a long-running broker keep all that they remember here. */
  readonly budget: MemoryBudget;
  /** A map of the budget whose values keep a request. If a test broker drops one, findings of this kind can be missing. */
  readonly mapFor: <Value>(kind: FindingKind, topicOf?: (value: Value) => string) => RecentMap<Value>;
}

/** Watches the traffic for some kinds of findings. It changes nothing, and keeps no bytes of an answered request. */
export interface Check extends Partial<Omit<AccountListener, 'overflowed'>> {
  /** The keys of the APIs whose requests it gets. */
  readonly apis?: readonly { readonly request: { readonly apiKey: number } }[];
  /** Called when a request arrives, before any fault, and before the account has it. Returns what is to happen with its outcome. */
  requested?(exchange: Exchange, request: SeenRequest): Outcome | undefined;
  closed?(link: Link): void;
  /** Reports what needs the logs. Called when findings are asked for, and before records are deleted. */
  inspect?(): void;
  /** Stores the findings of `standing` that the deletion of these topics would hide. */
  beforeDeletion?(topicIds: ReadonlySet<string>): void;
  /** Adds the findings that hold now, and can end. */
  standing?(report: Report): void;
  /** Forgets the records that `clear` has deleted. */
  clear?(): void;
}

export type CheckFactory = (context: CheckContext) => Check;
