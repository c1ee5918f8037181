/** docs/testing/findings.md explains each kind. `incomplete` says that a check could not see everything. */
export type FindingKind =
  | 'key-in-several-partitions'
  | 'duplicate-write'
  | 'reordered-write'
  | 'lost-write'
  | 'refused-write'
  | 'skipped-records'
  | 'read-aborted'
  | 'poll-interval-exceeded'
  | 'left-without-leaving'
  | 'open-transaction'
  | 'unsafe-acks'
  | 'accidental-topic'
  | 'connection-churn'
  | 'wrong-encoding'
  | 'needs-older-kafka'
  | 'fails-on-kafka'
  | 'incomplete';

export interface FindingClient {
  /** Its `client.id`; empty if it sends none. */
  readonly id: string;
  /** Such as `librdkafka 2.16.1`; empty if the client does not send its name. */
  readonly library: string;
}

/** Identifies a request in the list of `requests()`. */
export interface FindingRequest {
  readonly at: string;
  readonly api: string;
  readonly version: number;
  readonly nodeId: number;
  readonly connection: number;
}

export interface FindingEvidence {
  readonly topic?: string;
  readonly group?: string;
  readonly transactionalId?: string;
  /** For `incomplete`: the kind whose findings may be missing. */
  readonly kind?: FindingKind;
  /** The records of `topic` that the message names. */
  readonly offsets: readonly { readonly partition: number; readonly offset: number }[];
  readonly requests: readonly FindingRequest[];
}

/** A behaviour of a client that would hurt in production. */
export interface Finding {
  readonly kind: FindingKind;
  /** `error`: the traffic proves a harm. `warning`: it shows a risk, or allows another explanation. */
  readonly severity: 'error' | 'warning';
  readonly message: string;
  /** The setting or change that mends it, for the library of the client if that is known. */
  readonly fix: string;
  /** How often it has happened. Message and evidence describe the first time. */
  readonly count: number;
  /** When it last happened, in the broker's time, such as `2026-03-01T12:00:00.000Z`. Null for `incomplete`. */
  readonly at: string | null;
  /** Null for `incomplete`. */
  readonly client: FindingClient | null;
  readonly evidence: FindingEvidence;
}

export interface FindingOptions {
  /** Leaves out the findings of these kinds. */
  readonly allow?: readonly FindingKind[];
}

export interface FindingMethods {
  /**
   * What clients have done since the start or the last `clear`, `reset` or `restore` that would hurt in production; errors first.
   * @example
   * for (const { kind, fix } of await broker.findings()) console.log(kind, fix);
   */
  findings(options?: FindingOptions): Promise<readonly Finding[]>;
  /**
   * Rejects with an error that describes the findings, if there are any.
   * @example
   * afterEach(() => broker.assertNoFindings({ allow: ['unsafe-acks'] }));
   */
  assertNoFindings(options?: FindingOptions): Promise<void>;
}
