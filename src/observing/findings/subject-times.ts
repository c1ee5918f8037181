/** When the subjects of the registry have existed. Its API does not tell that for deleted subjects, so this reads its log. */
import type { PartitionLog } from '../../storage/index.ts';
import { cursorOf, dataBatches } from '../traffic/stored-records.ts';

/** The broker's time of the first and the last record about the schemas of a subject. The last one of a deleted subject is its deletion. */
export interface SubjectTimes {
  readonly firstMs: number;
  readonly lastMs: number;
}

export function subjectTimes(schemas: PartitionLog): ReadonlyMap<string, SubjectTimes> {
  const times = new Map<string, SubjectTimes>();
  for (const batch of dataBatches(schemas, 0, schemas.highWatermark))
    for (const cursor = cursorOf(batch); cursor.next();) {
      const subject = subjectOf(cursor.key);
      const lastMs = batch.maxTimestamp;
      if (subject !== undefined) times.set(subject, { firstMs: times.get(subject)?.firstMs ?? lastMs, lastMs });
    }
  return times;
}

function subjectOf(key: Buffer | null): string | undefined {
  try {
    const { keytype, subject } = JSON.parse(String(key)) as { keytype?: string; subject?: string };
    return keytype === 'SCHEMA' || keytype === 'DELETE_SUBJECT' ? subject : undefined;
  } catch {
    // The registry ignores such a record too.
    return undefined;
  }
}
