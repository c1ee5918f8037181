import { hasSchemaId, schemaHeaderOf, type Part } from '../../../schemas/serde/index.ts';
import { buildBatch, RecordBatch, recordsOf } from '../../../wire/records/index.ts';
import type { PlacedRecord } from '../files/record-file.ts';

/** Each step waits for the disk. */
const STEP_BYTES = 1024 * 1024;

/** Holds records until all contents are checked. As objects, small records would need ten times their size. */
export class CheckedRecords {
  /** The smallest timestamp. */
  oldestMs = Infinity;
  readonly partsWithoutSchemaId: Set<Part> = new Set<Part>();
  readonly #batches: {
    readonly bytes: Buffer;
    readonly places: Uint32Array;
    readonly partitions: readonly (number | undefined)[] | undefined;
  }[] = [];

  /** Names the place of a record in a message. */
  readonly nameOf: (place: number) => string;

  constructor(nameOf: (place: number) => string) {
    this.nameOf = nameOf;
  }

  add(records: readonly PlacedRecord[]): void {
    if (records.length === 0) return;
    for (const record of records) {
      if (record.timestampMs >= 0) this.oldestMs = Math.min(this.oldestMs, record.timestampMs);
      for (const part of ['key', 'value'] as const) {
        const bytes = record[part];
        if (bytes !== null && !hasSchemaId(bytes, schemaHeaderOf(record.headers ?? [], part)))
          this.partsWithoutSchemaId.add(part);
      }
    }
    const partitions = records.map(({ partition }) => partition);
    const bytes = buildBatch({ baseOffset: 0, records });
    this.#batches.push({
      bytes,
      places: new Uint32Array(records.map(({ place }) => place)),
      partitions: partitions.some((each) => each !== undefined) ? partitions : undefined,
    });
  }

  /** Yields the records in steps, and forgets them. */
  *take(): Generator<PlacedRecord[]> {
    while (this.#batches.length > 0) {
      let size = 0;
      const end = this.#batches.findIndex(({ bytes }) => (size += bytes.length) >= STEP_BYTES);
      yield this.#batches.splice(0, end < 0 ? Infinity : end + 1).flatMap(({ bytes, places, partitions }) =>
        recordsOf(new RecordBatch(bytes, 0), { maxBytes: Infinity }).map(
          ({ key, value, headers, timestampMs }, at) => ({
            key,
            value,
            headers,
            timestampMs,
            partition: partitions?.[at],
            place: places[at] ?? 0,
          }),
        ),
      );
    }
  }
}
