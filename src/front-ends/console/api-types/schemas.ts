/** Subjects of the schema registry. */

export interface SubjectRow {
  readonly name: string;
  readonly type: string;
  readonly version: number;
  readonly id: number;
}

export interface SchemaVersion extends SubjectRow {
  readonly text: string;
  readonly references: readonly { readonly name: string; readonly subject: string; readonly version: number }[];
}

export interface NewSchema extends Pick<SchemaVersion, 'type' | 'text' | 'references'> {
  readonly subject: string;
}
