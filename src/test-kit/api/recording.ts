/** A request of a client with its answer. */
export interface RecordedRequest {
  /** The broker's time when the request arrived. */
  readonly at: string;
  /** In a cluster, the node id of the broker. */
  readonly nodeId?: number;
  readonly connection: number;
  readonly clientId: string | null;
  readonly api: string;
  readonly version: number;
  /** Undefined if it is malformed. */
  readonly request: unknown;
  /** Undefined if there was no answer, or one of more than 1 MiB. */
  readonly answer: unknown;
  /** Milliseconds of real time until the answer. */
  readonly took: number | undefined;
}

/** A field in which the answer of another broker differs from the recorded one. */
export interface ReplayDifference {
  /** The number of the request in the recording, from 1. */
  readonly request: number;
  readonly api: string;
  readonly version: number;
  /** The path of the field, such as `topics.orders.errorCode`; empty if one of the answers is missing. */
  readonly path: string;
  readonly recorded: unknown;
  readonly answered: unknown;
}
