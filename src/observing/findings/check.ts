import type { Exchange } from '../traffic/exchange.ts';
import type { Link, SeenRequest } from '../traffic/clients.ts';
import type { Report } from './report.ts';
import type { StoredRecords } from '../traffic/stored-records.ts';

export interface CheckContext {
  readonly report: Report;
  readonly stored: StoredRecords;
}

/** Watches the traffic for some kinds of findings. It changes nothing, and keeps no bytes of an answered request. */
export interface Check {
  /** The keys of the APIs whose requests it gets. */
  readonly apis: readonly { readonly request: { readonly apiKey: number } }[];
  /** Called when a request arrives, before any fault. Returns what is to happen with its outcome. */
  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined;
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

export interface Outcome {
  /** The request reaches its handler. */
  handled?(): void;
  /**
   * @param result the response of the handler
   * @param response the same after the changes of a fault
   */
  answered?(result: unknown, response: unknown): void;
  /**
   * Called last. Not called for a request without a response that no fault has touched.
   * @param ofFault the response, if a fault has given it in place of the handler
   */
  ended?(isDelivered: boolean, ofFault?: unknown): void;
}
