import type { JSX } from 'preact';
import type { TieredPartitionRow } from '../../api.ts';
import { digits } from '../format.ts';
import { Card } from '../parts/layout.tsx';
import { Table } from '../parts/table.tsx';

const range = (from: number | null | undefined, end: number | null | undefined): string =>
  typeof from === 'number' && typeof end === 'number' && from < end ? `${digits(from)} to ${digits(end - 1)}` : 'none';

const notUploaded = ({ start, end, tiers }: TieredPartitionRow): number | null =>
  start === null || end === null || !tiers ? null : Math.max(0, end - Math.max(start, tiers.remoteEnd ?? 0));

/** The offsets in remote storage and on the leader's disk. Shows nothing for a topic without tiered storage. */
export function Tiers({ rows }: { readonly rows: readonly TieredPartitionRow[] }): JSX.Element | null {
  const tiered = rows.filter(({ tiers }) => tiers !== undefined);
  if (tiered.length === 0) return null;
  return (
    <Card title="Tiered storage">
      <Table
        label="Tiered storage"
        rows={tiered}
        keyOf={({ partition }) => partition}
        columns={[
          { title: 'Partition', cell: ({ partition }) => partition, sort: ({ partition }) => partition, width: 6 },
          { title: 'Remote offsets', cell: ({ start, tiers }) => (tiers ? range(start, tiers.remoteEnd) : 'unknown') },
          { title: 'Local offsets', cell: ({ end, tiers }) => (tiers ? range(tiers.localStart, end) : 'unknown') },
          { title: 'Not uploaded', figure: notUploaded },
        ]}
        empty={null}
      />
    </Card>
  );
}
