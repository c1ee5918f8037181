import type { AdvanceOptions, TestBroker } from './broker.ts';
import type { FaultRule } from './faults.ts';
import type { FindingMethods } from '../../observing/index.ts';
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
  /**
   * Resolves when the rule has changed `count` requests, by default 1, and tells how many it has changed.
   * @example
   * const fault = await attached.addFault({ api: 'Produce', close: 'after', times: 1 });
   * await fault.wait();
   */
  wait(count?: number, options?: WaitOptions): Promise<number>;
  /**
   * Ends the fault.
   * @example
   * const fault = await attached.addFault({ api: 'Fetch', delay: '1 s' });
   * await fault.remove();
   */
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
    /**
     * Resolves to the broker's new time and to the sum of all advances, in milliseconds.
     * @example
     * await attached.clock.advance('8 days');
     */
    advance(
      duration: string | number,
      options?: AdvanceOptions,
    ): Promise<{ readonly now: number; readonly ahead: number }>;
  };
  /**
   * A rule cannot have a function, because it is applied in the broker's process.
   * @example
   * await attached.addFault({ api: 'Produce', close: 'after', times: 1 });
   */
  addFault(rule: Omit<FaultRule, 'when'>): Promise<AttachedFault>;
  /**
   * Removes all faults.
   * @example
   * await attached.clearFaults();
   */
  clearFaults(): Promise<void>;
  /**
   * Begins turbulence, and resolves to its seed.
   * @example
   * await attached.startTurbulence({ seed: 7 });
   */
  startTurbulence(options?: TurbulenceOptions): Promise<number>;
  /**
   * Ends the turbulence, and resolves to what it has done.
   * @example
   * const { faults } = await attached.stopTurbulence();
   */
  stopTurbulence(): Promise<TurbulenceReport>;

  /**
   * Resolves to one line for each state change of a group.
   * @example
   * console.log(await attached.explain('kitchen'));
   */
  explain(group: string): Promise<string>;
  /**
   * The last requests of clients with their responses, oldest first.
   * @example
   * const requests = await attached.requests(5);
   */
  requests(last?: number): Promise<readonly RecordedRequest[]>;
  /**
   * The same as text.
   * @example
   * console.log(await attached.transcript());
   */
  transcript(last?: number): Promise<string>;
  /**
   * Removes the recorded requests.
   * @example
   * await attached.clearRequests();
   */
  clearRequests(): Promise<void>;
  /**
   * Rejects if a read has overlooked the records of a topic with a similar name.
   * @example
   * afterEach(() => attached.checkReads());
   */
  checkReads(): Promise<void>;

  /** Empty unless the broker is a cluster, which the following methods need too. */
  readonly brokers: readonly AttachedClusterBroker[];
  /**
   * Waits until a partition has a leader that runs, and resolves to it.
   * @example
   * await (await attached.leader('orders')).kill();
   */
  leader(topic: string, partition?: number, options?: WaitOptions): Promise<AttachedClusterBroker>;
  /**
   * Resolves when every replica of a topic is in sync; by default, of all topics.
   * @example
   * await attached.waitForReplicas();
   */
  waitForReplicas(topic?: string, options?: WaitOptions): Promise<void>;

  /**
   * Ends the test with `checkReads`. The broker keeps running, with its records and faults.
   * @example
   * afterAll(() => attached.stop());
   */
  stop(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}
