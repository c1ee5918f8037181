/** Records, and the steps in which the page reads and sends them. */

export type Format = 'json' | 'text' | 'binary' | 'avro' | 'protobuf' | 'json-schema';

/** The start of a key or value; hexadecimal for binary data. */
export interface Preview {
  readonly format: Format;
  readonly text: string;
  /** For binary data of 4 or 8 bytes. */
  readonly integer?: string;
}

export interface RecordPlace {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export interface RecordRow {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: Preview | null;
  readonly value: Preview | null;
  readonly bytes: number;
  /** A pending record is in or behind an open transaction. */
  readonly state: 'committed' | 'aborted' | 'pending';
  /** The starts of the fields that `columns` names; null for a missing one. */
  readonly fields?: readonly (string | null)[];
  /** Only for a dead letter: the topic in its headers. */
  readonly origin?: string;
  /** The start of the failure that its headers name. */
  readonly reason?: string;
}

export interface Content {
  readonly format: Format;
  readonly base64: string;
  /** The text, or the JSON of a decoded value; null for binary data, and for text that a field would change. */
  readonly text: string | null;
  /** For 4 or 8 bytes: the signed number in big-endian order. */
  readonly integer?: string;
  readonly schemaId?: number;
  readonly message?: string;
}

export interface RecordDetail extends Omit<RecordRow, 'key' | 'value'> {
  readonly key: Content | null;
  readonly value: Content | null;
  readonly headers: readonly { readonly key: string; readonly value: Content | null }[];
  readonly notes: readonly string[];
}

/** The offsets of a partition from `offset` to before `end`. */
export interface Range {
  readonly partition: number;
  readonly offset: number;
  readonly end: number;
  /** The leader epoch in which the log had these offsets. */
  readonly epoch?: number | undefined;
}

export interface RecordQuery {
  /** Leaves out the records after the ends of these ranges. */
  readonly until?: readonly Range[] | undefined;
  readonly topic: string;
  readonly search?: string | undefined;
  readonly partition?: number | undefined;
  /** Reads only the partitions to which this hash sends the exact keys of the search. */
  readonly keyHash?: string | undefined;
  /** Fields, such as `$.id, $.total`. */
  readonly columns?: string | undefined;
  /** The lowest offset or time. */
  readonly offset?: number | undefined;
  readonly timeMs?: number | undefined;
  /** `rest` of the step before. */
  readonly rest?: readonly Range[] | undefined;
  /** `ranges` of an earlier call: selects the records that have arrived since. */
  readonly after?: readonly Range[] | undefined;
}

/** Each call reads for a short time. The page continues with `rest`, or cancels by not doing so. */
export interface RecordStep {
  /** Changes when the topic is created again, or a test broker is reset. Earlier offsets then mean nothing. */
  readonly incarnation: string;
  readonly ranges: readonly Range[];
  readonly rest: readonly Range[];
  /** The offsets after `ranges` that may have keys which compaction has removed from them. */
  readonly later: readonly Range[];
  readonly notes: readonly string[];
  /** Those of the notes that say why records can be missing. */
  readonly gaps: readonly string[];
}

export interface SendBackQuery extends RecordQuery {
  /** Limits it to these records. A record with another timestamp has replaced the one that the user saw. */
  readonly places?: readonly (Omit<RecordPlace, 'topic'> & { readonly timestampMs?: number })[] | undefined;
  /** Includes the dead letters that were, or may have been, sent back before. */
  readonly again?: boolean;
  /** The topic for the records whose headers name none. */
  readonly to?: string | undefined;
  /** That of the preview. */
  readonly incarnation?: string | undefined;
  /** That of the step before. */
  readonly runId?: string | undefined;
}

/** The dead letters of one step: their numbers by destination, and by the reason why they have none. */
export interface SentBack extends RecordStep {
  readonly sent: readonly (readonly [topic: string, count: number])[];
  readonly skipped: readonly (readonly [reason: string, count: number])[];
  /** Those that may arrive twice. `sent` has them only with `again`. */
  readonly repeats: readonly (readonly [reason: string, count: number])[];
  /** Names what the steps so far have seen. */
  readonly runId: string;
  /** `sent` then has the acknowledged records of the step. */
  readonly failure?: string;
}

export interface ImportStep {
  /** The acknowledged records of all steps. */
  readonly sent: number;
  readonly isDone: boolean;
  /** Unless it is done: the place of the last sent record in the file, such as `line 17`. */
  readonly upTo?: string;
  readonly failure?: string;
}

export type NewContent =
  | null
  | { readonly text: string }
  | { readonly base64: string }
  | { readonly json: string; readonly schema: string | number; readonly message?: string | undefined };

export interface NewRecord {
  readonly topic: string;
  readonly partition?: number | undefined;
  readonly key: NewContent;
  readonly value: NewContent;
  readonly headers: readonly { readonly key: string; readonly value: NewContent }[];
}
