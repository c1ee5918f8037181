import type { WaitOptions } from './waits.ts';

/** A request of a client, as the function of a fault sees it. */
export interface FaultRequest {
  /** Such as `Produce`. */
  readonly api: string;
  readonly version: number;
  readonly clientId: string | null;
  /** The broker that has received it. */
  readonly nodeId: number;
  readonly topics: readonly string[];
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
  /** The fields of Kafka's message, such as `acks` or `groupId`. Its bytes are valid only during the call. */
  readonly body: Readonly<Record<string, unknown>>;
}

/** Selects the requests that a rule changes. Without any property, it selects all. */
export interface FaultFilter {
  /** Kafka's name of one or several APIs, such as `Produce` or `JoinGroup`. */
  readonly api?: string | readonly string[];
  readonly version?: number;
  readonly clientId?: string;
  readonly topic?: string;
  readonly partition?: number;
  readonly group?: string;
  readonly transactionalId?: string;
  /** One broker of a cluster. */
  readonly nodeId?: number;
  /** Called for the requests that the properties above select. Must not be async. */
  readonly when?: (request: FaultRequest) => boolean;
  /** Changes only the n-th matching request, from 1. */
  readonly call?: number;
  /** Changes at most this many requests. */
  readonly times?: number;
  /** The share of matching requests that is changed, from 0 to 1. */
  readonly probability?: number;
  /** Seed of the random choice for `probability`. The same seed selects the same requests. The default is 1. */
  readonly seed?: number;
}

/** The effect on the selected requests. `delay` and `throttle` can be combined with all other effects except `disk` and `corrupt`. */
export interface FaultEffect {
  /** Responds with this error of Kafka, by name or number, without handling the request. */
  readonly error?: string | number;
  /** With `error`: the broker handles the request first, so a write is stored although the client gets the error. */
  readonly handled?: boolean;
  /** Real time to wait before anything else, such as `'2 s'` or milliseconds. */
  readonly delay?: string | number;
  /** Closes the connection instead of responding: before or after the request is handled. */
  readonly close?: 'before' | 'after';
  /** Sends only this many bytes of the answer, then closes the connection. */
  readonly truncate?: number;
  /** `false` never responds; an object is the response, with defaults for missing fields. The request is not handled. */
  readonly answer?: false | object;
  /** Asks the client to pause for this time (`throttleTimeMs`). */
  readonly throttle?: string | number;
  /** Limits a Fetch response to this many bytes of records. Its first batch is always whole, so 1 returns one batch. */
  readonly maxBytes?: number;
  /** Gives the first batch of a Fetch or ShareFetch response a wrong checksum. Only responses with records count, and the log stays whole. */
  readonly corrupt?: true;
  /**
   * Happens just before the request is handled: its partitions get other leaders, its coordinator moves, or its member is removed
   * from its group. Where no other broker can take over, the request gets the error that follows from a move.
   */
  readonly event?: 'leaderMoves' | 'coordinatorMoves' | 'memberExpires';
  /** Makes this disk operation fail with EIO; `topic` and `partition` select the files. Data must be in memory. */
  readonly disk?: 'read' | 'write' | 'sync';
  /**
   * Makes the storage of `remoteStorage: true` fail; `topic` and `partition` select the objects. `full` fails only writes,
   * `absent` and `damaged` only reads. With `delay`, a `slow` storage answers late instead of failing.
   */
  readonly remoteStorage?: 'unreachable' | 'denied' | 'full' | 'slow' | 'absent' | 'damaged';
}

export type FaultRule = FaultFilter & FaultEffect;

/** Returns the effect on a request, or nothing. `topic` and `partition` limit an error to a part of it. Must not be async. */
export type FaultDecision = (
  request: FaultRequest,
) =>
  | (Omit<FaultEffect, 'disk' | 'remoteStorage' | 'corrupt'> & Pick<FaultFilter, 'topic' | 'partition'>)
  | false
  | undefined;

/** An active fault rule. */
export interface Fault {
  /** The number of requests that the rule has changed. */
  readonly count: number;
  /**
   * Resolves when the rule has changed `count` requests; the default is 1.
   * @example
   * const fault = broker.addFault({ api: 'Produce', close: 'after', times: 2 });
   * await fault.wait(2);
   */
  wait(count?: number, options?: WaitOptions): Promise<void>;
  /**
   * Ends the fault.
   * @example
   * const outage = broker.addFault({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' });
   * outage.remove();
   */
  remove(): void;
}
