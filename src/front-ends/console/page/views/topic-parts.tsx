import type { JSX } from 'preact';
import type { PartitionRow, Replicas } from '../../api.ts';
import { Badge } from '../parts/layout.tsx';

export const offsetCount = ({ start, end }: PartitionRow): number | null =>
  start === null || end === null ? null : end - start;

export const ReplicaList = ({ leader, replicas, isr }: Replicas): JSX.Element => (
  <span class="badges">
    {replicas.map((id) => (
      <Badge key={id} tone={id === leader ? 'info' : isr.includes(id) && leader >= 0 ? 'plain' : 'bad'}>
        {id}
        {id === leader ? ' leader' : leader < 0 ? ' offline' : isr.includes(id) ? '' : ' out of sync'}
      </Badge>
    ))}
  </span>
);
