/** The partitions of the records of `--input`, and the order in which they are sent. Each partition keeps the order of the file. */
import { partitionOfKey } from '../../client/index.ts';
import type { RecordToAppend } from '../../operations/target/index.ts';

/** With the value 1, the hunt sends the input as it is in the file. */
export const PARTITIONS = 'num.partitions';
/** Some mistakes need a second record in the same batch. */
export const RECORDS_PER_STEP = 2;

export type InputOrder = 'as given' | 'in turns' | 'by partition';

/** `in turns`: each partition gets a whole step, and then the next one does. `by partition`: the one that would end last comes first. */
export function inOrder(
  records: readonly RecordToAppend[],
  partitions: number,
  order: InputOrder,
): readonly RecordToAppend[] {
  if (order === 'as given') return records;
  const stepOf = (index: number): number => Math.floor(index / RECORDS_PER_STEP);
  const placed = records.map((record, index) => ({
    ...record,
    partition:
      record.partition ?? (record.key === null ? stepOf(index) % partitions : partitionOfKey(record.key, partitions)),
  }));
  const byPartition = (all: typeof placed): (typeof placed)[] => [
    ...Map.groupBy(all, ({ partition }) => partition).values(),
  ];
  const inTurns = byPartition(placed)
    .flatMap((ofPartition) => ofPartition.map((record, index) => ({ record, turn: stepOf(index) })))
    .sort((one, other) => one.turn - other.turn)
    .map(({ record }) => record);
  return order === 'in turns' ? inTurns : byPartition(inTurns.toReversed()).flatMap((each) => each.toReversed());
}
