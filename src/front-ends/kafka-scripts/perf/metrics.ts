import { compareNames } from '../../../client/index.ts';
import type { Session } from '../session.ts';

export const MIB = 1024 * 1024;

/** Prints the table of `--print-metrics` (Kafka's ToolsUtils). It has only the metrics that the script measures itself. */
export function printMetrics(
  session: Session,
  group: string,
  clientId: string,
  values: Readonly<Record<string, number>>,
): void {
  const rows = Object.entries(values)
    .map(([name, value]) => ({ name: `${group}:${name}:{client-id=${clientId}}`, value }))
    .sort((one, other) => compareNames(one.name, other.name));
  const width = Math.max(...rows.map(({ name }) => name.length));
  session.printAll([
    '',
    `${'Metric Name'.padEnd(width)}   Value`,
    ...rows.map(({ name, value }) => `${name.padEnd(width)} : ${value.toFixed(3)}`),
  ]);
}
