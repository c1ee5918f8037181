import type { BrokerActivity } from '../../broker/index.ts';
import type { ServedCluster } from '../caller/index.ts';
import type { ControlState, FindingRow } from './api.ts';

/** The requests, faults and clock of a test broker. The methods throw errors whose messages are meant for the user. */
export interface ConsoleControl {
  /** That of the control API. Without one, only this machine has control. */
  readonly token: string | undefined;
  state(): ControlState;
  /** The broker's time. */
  now(): number;
  readonly findings: () => Promise<readonly FindingRow[]>;
  /** The number of resets. Each takes offsets back, and keeps the ids of topics. */
  resets(): number;
  /** Undefined if it is no longer recorded. */
  request(id: number): { readonly request: unknown; readonly answer: unknown } | undefined;
  addFault(rule: object): void;
  removeFault(id: number): void;
  advance(duration: string): Promise<void>;
}

/** The cluster that a console shows. */
export interface ConsoleTarget extends ServedCluster {
  readonly activity?: () => Promise<readonly BrokerActivity[]>;
  readonly control?: ConsoleControl | undefined;
  /** For a broker without `control`. */
  readonly findings?: ConsoleControl['findings'] | undefined;
  readonly isReadOnly?: boolean | undefined;
  /** That of a worker of Kafka Connect. It comes from the operator: no call takes a URL. */
  readonly connectUrl?: string | undefined;
}
