/** Requests, faults and the clock of a test broker. */

export interface RequestRow {
  readonly id: number;
  readonly atMs: number;
  readonly clientId: string | null;
  readonly api: string;
  readonly version: number;
  readonly tookMs: number | null;
  readonly errors: readonly string[];
}

export interface ControlState {
  readonly nowMs: number;
  readonly aheadMs: number;
  readonly faults: readonly { readonly id: number; readonly rule: string; readonly count: number }[];
  /** The newest first. */
  readonly requests: readonly RequestRow[];
}
