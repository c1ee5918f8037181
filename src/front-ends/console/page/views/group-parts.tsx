/** The verdict and the lag of a group, as all views show them. */
import type { JSX } from 'preact';
import type { GroupRow, Judged, ShownLag } from '../../api.ts';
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

export const lagText = ({ lag, atMost }: ShownLag): string =>
  atMost === null ? 'unknown' : lag === null && atMost > 0 ? `up to ${count(atMost)}` : count(lag);

/** An unknown lag can be the largest, and sorts so. */
export const LAG: Column<Partial<ShownLag>> = {
  title: 'Lag',
  width: 7.5,
  style: 'number',
  sort: ({ atMost = 0 }) => atMost ?? Number.MAX_SAFE_INTEGER,
  cell: ({ lag = null, atMost = 0 }) => lagText({ lag, atMost }),
};
