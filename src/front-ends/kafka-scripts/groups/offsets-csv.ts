/** The format of `--export` and `--from-file`: `group,topic,partition,offset`. With one `--group`, the group is left out. */
import type { PartitionOffset } from '../../../client/index.ts';
import { fail } from '../failures.ts';
import { parseInteger } from '../java/text.ts';

export interface GroupOffset extends PartitionOffset {
  readonly groupId: string;
}

/** Jackson's CsvEncoder quotes a text of more than 24 characters, or with a character up to the comma. */
const quoted = (text: string): string =>
  text.length > 24 || /[\0-,]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;

export const csvLine = ({ groupId, topic, partition, offset }: GroupOffset, hasGroup: boolean): string =>
  [...(hasGroup ? [quoted(groupId)] : []), quoted(topic), partition, offset].join();

function unquoted(cell: string): string {
  const text = cell.trim();
  return /^".*"$/s.test(text) ? text.slice(1, -1).replaceAll('""', '"') : text;
}

/** @param onlyGroup the group of lines without one */
export function parseCsv(lines: readonly string[], path: string, onlyGroup: string | undefined): GroupOffset[] {
  return lines.flatMap((line, index) => {
    if (line.trim() === '') return [];
    // Only the group can contain commas.
    const cells = line.split(',');
    const [topic = '', ...numbers] = cells.splice(-3).map(unquoted);
    const groupId = cells.length === 0 ? onlyGroup : unquoted(cells.join());
    const [partition, offset] = [parseInteger(numbers[0] ?? ''), parseInteger(numbers[1] ?? '', 64)];
    if (groupId !== undefined && partition !== undefined && offset !== undefined)
      return { groupId, topic, partition, offset };
    fail(
      `${path}, line ${index + 1}: expected ${onlyGroup === undefined ? 'group,' : ''}topic,partition,offset with commas and without a header`,
    );
  });
}
