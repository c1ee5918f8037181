import type { BrokerActivity } from '../../broker/index.ts';
import type { LocalBroker } from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import type { HttpSecurity } from '../../adapters/http/index.ts';
import type { ControlState, FindingRow } from './api.ts';

/** The requests, faults and clock of a test broker. The methods throw errors whose messages are meant for the user. */
export interface ConsoleControl {
  /** That of the control API. Without one, only this machine has control. */
  readonly token: string | undefined;
  state(): ControlState;
  findings(): Promise<readonly FindingRow[]>;
  /** The number of resets. Each takes offsets back, and keeps the ids of topics. */
  resets(): number;
  /** Undefined if it is no longer recorded. */
  request(id: number): { readonly request: unknown; readonly answer: unknown } | undefined;
  addFault(rule: object): void;
  removeFault(id: number): void;
  advance(duration: string): Promise<void>;
}

/** The cluster that a console shows. */
export interface ConsoleTarget {
  /** Client properties. The user's name and password are added to them. */
  readonly properties: Properties;
  /** The SASL mechanisms with which users sign in; undefined if the properties suffice. */
  readonly mechanisms: readonly string[] | undefined;
  /** The brokers of this process. The console reaches them without sockets, so faults and recordings do not concern it. */
  readonly local?: {
    readonly brokers: () => readonly LocalBroker[];
    readonly signIn: () => HttpSecurity['signIn'];
  };
  /** The running brokers in child processes. Users with a certificate reach them through this process, which has checked it. */
  readonly children?: () => readonly LocalBroker[];
  /** `isOwn` if this process listens on the URL. */
  readonly registry: { readonly url: string; readonly isOwn: boolean } | undefined;
  readonly activity?: () => Promise<readonly BrokerActivity[]>;
  readonly control?: ConsoleControl | undefined;
  readonly isReadOnly?: boolean | undefined;
  /** That of a worker of Kafka Connect. It comes from the operator: no call takes a URL. */
  readonly connectUrl?: string | undefined;
}
