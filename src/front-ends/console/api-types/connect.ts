/** Connectors of Kafka Connect. */

export interface ConnectorState {
  readonly state: string;
  readonly worker: string;
  readonly trace: string | null;
}

export interface ConnectorRow extends ConnectorState {
  readonly name: string;
  readonly type: string;
  readonly class: string;
  readonly tasks: readonly (ConnectorState & { readonly id: number })[];
}

/** Secrets are masked. A mask that comes back unchanged keeps its secret. */
export type ConnectorConfig = Readonly<Record<string, string | null>>;

export interface ConnectorInput {
  readonly config: ConnectorConfig;
  /** Of a new connector, such as STOPPED (KIP-980). */
  readonly initialState?: string | null;
  /** The config with which an edit began. The call is refused if the worker has another by now. */
  readonly shown?: ConnectorConfig | undefined;
}

export interface ConnectorCheck {
  readonly errors: readonly Readonly<Record<'config' | 'message' | 'documentation', string>>[];
}
