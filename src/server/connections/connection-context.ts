import { ANONYMOUS, type Principal } from '../../metadata/index.ts';
import type { Message } from '../../wire/index.ts';
import { RefusedBatches } from './refused-batches.ts';

export interface AnsweredApi {
  readonly name: string;
  readonly response: Message;
}

const doNothing = (): void => {};

/** The properties of a connection that handlers may read. */
export class ConnectionContext {
  readonly id: number;
  /** Name of the listener that accepted it. */
  readonly listener: string;
  /** The client's address, without port. */
  readonly clientAddress: string;
  /** The client's port; 0 if the socket has closed. */
  readonly clientPort: number;
  /** Changes when the client authenticates. */
  principal: Principal;
  /** Whether the client authenticated with a delegation token. */
  isByToken = false;
  /** Whether a broker forwards the client's request in an Envelope. */
  isForwarded = false;
  /** Size limit of a request in bytes, in addition to `socket.request.max.bytes`. Lower until the client has authenticated. */
  maxRequestBytes = Infinity;
  /** If set, the connection closes after the current response. The reason is logged. */
  closeReason: string | undefined;
  /** Why the broker has ended the connection, and the user whose sign-in has failed. The error code is NONE without a response. */
  refusal: { readonly errorCode: number; readonly rule: string; readonly user?: string | undefined } | undefined;
  /** From ApiVersions v3 and newer (KIP-511). */
  clientSoftware: { readonly name: string; readonly version: string } = { name: 'unknown', version: 'unknown' };
  lastClientId: string | null = null;
  /** The version that the client has sent, while a request begins that was rewritten from a version which Kafka 4 lacks. */
  removedVersion: number | undefined;
  /** Whether the imitated release has refused the version of the last ApiVersions request, which the client then repeats. */
  repeatsApiVersions = false;
  /** Set by a handler that is about to close the connection: later requests must not start. */
  isRefused = false;
  /** Reads no further requests for this time, ms. Set by the connection. */
  mute: (forMs: number) => void = doNothing;
  /** Set while a fetch waits. Completes it as if its `maxWaitMs` had passed. */
  endLongPoll: (() => void) | undefined;
  /** Set while the connection is watched. Gets the responses that do not come from the pipeline. */
  onOtherReply: ((api: AnsweredApi, reply: unknown, connection: ConnectionContext) => void) | undefined;
  /** Time spent in preparations and `inRequestSlices`, ms. The next response counts it towards the client's quota, and resets it. */
  slicedMs = 0;
  readonly refusedBatches = new RefusedBatches();
  isClosed = false;
  #onClosed = new Set<() => void>();

  constructor(facts: {
    readonly id: number;
    readonly listener: string;
    readonly clientAddress: string;
    readonly clientPort?: number;
    readonly principal?: Principal;
  }) {
    this.id = facts.id;
    this.listener = facts.listener;
    this.clientAddress = facts.clientAddress;
    this.clientPort = facts.clientPort ?? 0;
    this.principal = facts.principal ?? ANONYMOUS;
  }

  /** Calls `then` when the connection closes. Returns a function that removes the listener. */
  onClosed(then: () => void): () => void {
    this.#onClosed.add(then);
    return () => this.#onClosed.delete(then);
  }

  closed(): void {
    this.isClosed = true;
    for (const then of this.#onClosed) then();
    this.#onClosed.clear();
    // A finding can keep this object, but must not keep the socket.
    this.mute = doNothing;
  }
}
