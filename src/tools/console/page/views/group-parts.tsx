/** The verdict and the lag of a group, as all views show them. */
import type { JSX } from 'preact';
import type { GroupRow, Judged } from '../../api.ts';
import { capital, count } from '../format.ts';
import { Badge } from '../parts/layout.tsx';
import type { Column } from '../parts/table.tsx';

const TONES = { trouble: 'bad', doubt: 'warn', fine: 'good' } as const;

export const Verdict = ({ verdict, severity }: Judged): JSX.Element => (
  <Badge tone={TONES[severity]}>{capital(verdict)}</Badge>
);

export const VERDICT: Column<GroupRow> = {
  title: 'Verdict',
  cell: (row) => <Verdict {...row} />,
  sort: ({ rank }) => rank,
  width: 8.5,
};

/** An unknown lag can be the largest, and sorts so. @param of `atMost` is null if no limit is known */
export const lagColumn = <T,>(of: (row: T) => Pick<GroupRow, 'lag' | 'atMost'>): Column<T> => ({
  title: 'Lag',
  width: 7.5,
  style: 'number',
  sort: (row) => of(row).atMost ?? Number.MAX_SAFE_INTEGER,
  cell(row) {
    const { lag, atMost } = of(row);
    return atMost === null ? 'unknown' : lag === null && atMost > 0 ? `up to ${count(atMost)}` : count(lag);
  },
});

export const LAG = lagColumn<GroupRow>((row) => row);
