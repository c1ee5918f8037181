import type { AdvanceOptions, TestBroker } from './broker.ts';
import type { FaultRule } from './faults.ts';
import type { FindingMethods } from './findings.ts';
import type { RecordedRequest } from './recording.ts';
import type { RecordMethods } from './records.ts';
import type { TurbulenceOptions, TurbulenceReport } from './turbulence.ts';
import type { WaitMethods, WaitOptions } from './waits.ts';

export interface AttachOptions {
  /** The address of the control API. The default is the variable `OTTLA_CONTROL_URL`, which `ottla run` and `ottla hunt` set. */
  readonly url?: string | undefined;
  /** That of `--control-token`. The default is the variable `OTTLA_CONTROL_TOKEN`. */
  readonly token?: string | undefined;
}

/** An active fault rule of a broker in another process. */
export interface AttachedFault {
  /** Resolves when the rule has changed `count` requests, by default 1, and tells how many it has changed. */
  wait(count?: number, options?: WaitOptions): Promise<number>;
  remove(): Promise<void>;
}

/** One broker of a cluster in another process. */
export interface AttachedClusterBroker extends Record<
  'kill' | 'stop' | 'restart' | 'pause' | 'resume',
  () => Promise<void>
> {
  readonly nodeId: number;
  /** `host:port` */
  readonly address: string;
}

/** A broker or cluster in another process. Its methods are those of a test broker, but each returns a promise. */
export interface AttachedBroker
  extends
    Pick<TestBroker, 'addresses' | 'bootstrapServers' | 'clusterId' | 'schemaRegistryUrl' | 'proxyUrl'>,
    Pick<TestBroker, 'clear' | 'reset' | 'snapshot' | 'restore' | 'createTopics'>,
    Omit<RecordMethods, 'checkReads'>,
    WaitMethods,
    FindingMethods {
  readonly clock: {
    /** Resolves to the broker's new time and to the sum of all advances, in milliseconds. */
    advance(
      duration: string | number,
      options?: AdvanceOptions,
    ): Promise<{ readonly now: number; readonly ahead: number }>;
  };
  /** A rule cannot have a function, because it is applied in the broker's process. */
  addFault(rule: Omit<FaultRule, 'when'>): Promise<AttachedFault>;
  clearFaults(): Promise<void>;
  startTurbulence(options?: TurbulenceOptions): Promise<number>;
  stopTurbulence(): Promise<TurbulenceReport>;

  explain(group: string): Promise<string>;
  requests(last?: number): Promise<readonly RecordedRequest[]>;
  transcript(last?: number): Promise<string>;
  clearRequests(): Promise<void>;
  checkReads(): Promise<void>;

  /** Empty unless the broker is a cluster, which the following methods need too. */
  readonly brokers: readonly AttachedClusterBroker[];
  leader(topic: string, partition?: number, options?: WaitOptions): Promise<AttachedClusterBroker>;
  waitForReplicas(topic?: string, options?: WaitOptions): Promise<void>;

  /** Ends the test with `checkReads`. The broker keeps running, with its records and faults. */
  stop(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}
