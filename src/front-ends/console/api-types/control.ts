/** Requests, faults, findings and the clock of a test broker. */

export interface RequestRow {
  readonly id: number;
  readonly atMs: number;
  readonly clientId: string | null;
  readonly api: string;
  readonly version: number;
  readonly tookMs: number | null;
  /** Whether its connection was closed before a response. */
  readonly isClosed: boolean;
  readonly errors: readonly string[];
}

export interface ControlState {
  readonly nowMs: number;
  readonly aheadMs: number;
  readonly faults: readonly { readonly id: number; readonly rule: string; readonly count: number }[];
  /** The newest first. */
  readonly requests: readonly RequestRow[];
}

/** A mistake of a client of a test broker that would cause harm in production. */
export interface FindingRow {
  readonly kind: string;
  readonly severity: 'error' | 'warning';
  readonly message: string;
  readonly fix: string;
  readonly count: number;
  readonly at: string | null;
  readonly client: { readonly id: string } | null;
}
