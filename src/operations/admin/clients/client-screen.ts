/** The clients of a broker as text, for `ottla explain`, the console and a failed `ottla run`. */
import { counted, listed, printable, shortened } from '../../../base/index.ts';
import { durationText } from '../lag/lag-causes.ts';
import type { ClientReport } from './client-reports.ts';

/** About one screen. */
const MAX_LINES = 36;
/** Limit of the names in a line, and of the refusals and the waits of a client. */
const MAX_ITEMS = 4;
/** A client whose problem is older than this comes after the healthy ones, ms. */
const RECENT_MS = 3_600_000;

/** Leaves out the clients that have only looked around, and are gone or are Ottla's own. */
const isWorthShowing = ({ writes, reads, groups, refusals, connections, software }: ClientReport): boolean =>
  [writes, reads, groups, refusals].some(({ length }) => length > 0) ||
  (connections > 0 && !software.startsWith('ottla '));

/** Empty if there is no client to show. */
export function clientScreen(reports: readonly ClientReport[], nowMs: number): string {
  const hasProblem = ({ refusals: [last], waits, lastMs }: ClientReport): boolean =>
    nowMs - (waits.length > 0 ? lastMs : (last?.lastMs ?? -Infinity)) < RECENT_MS;
  const clients = reports.filter(isWorthShowing);
  const blocks: string[] = [];
  let lineCount = 0;
  for (const client of new Set([...clients.filter(hasProblem), ...clients])) {
    const facts = factLines(client, nowMs).map(([label, text]) => `  ${label.padEnd(8)} ${text}`);
    const lines = [headOf(client, nowMs), ...facts].map(printable);
    lineCount += lines.length + 1;
    if (lineCount > MAX_LINES && blocks.length > 0) break;
    blocks.push(lines.join('\n'));
  }
  if (blocks.length < clients.length)
    blocks.push(`And ${counted(clients.length - blocks.length, 'other client')}; ottla explain --json has all.`);
  return blocks.join('\n\n');
}

const agoText = (ms: number): string => `${durationText(1000 * Math.max(0, Math.round(ms / 1000)))} ago`;

function headOf({ clientId, software, principal, connections, lastMs }: ClientReport, nowMs: number): string {
  const details = [software, principal === 'User:ANONYMOUS' ? '' : principal].filter(Boolean).join(', ');
  const state = connections > 0 ? 'connected' : 'gone';
  return `${clientId || '(no client id)'}${details && ` (${details})`}: ${state}, last seen ${agoText(nowMs - lastMs)}`;
}

type Line = readonly [label: string, text: string];

export function factLines({ writes, reads, groups, refusals, waits }: ClientReport, nowMs: number): Line[] {
  const ago = (ms: number): string => agoText(nowMs - ms);
  const inOneLine = <T>(label: string, items: readonly T[], textOf: (item: T) => string): Line[] =>
    items.length === 0 ? [] : [[label, listed(items.map(textOf), MAX_ITEMS)]];
  const inLines = <T>(label: string, items: readonly T[], textOf: (item: T) => string): Line[] =>
    shortened(items.map(textOf), MAX_ITEMS).map((text) => [label, text]);
  return [
    ...inOneLine(
      'writes',
      writes,
      (each) => `${each.topic} (${counted(each.records, 'record')}, the last ${ago(each.lastMs)})`,
    ),
    ...inOneLine('reads', reads, ({ topic, hasGotRecords }) => (hasGotRecords ? topic : `${topic} (no record so far)`)),
    ...inOneLine('group', groups, ({ group, topics }) =>
      [group, listed(topics, MAX_ITEMS)].filter(Boolean).join(', for '),
    ),
    ...inLines('refused', refusals, ({ api, error, topic, group, transactionalId, rule, count, firstMs, lastMs }) => {
      const request = [api, topic ?? group ?? transactionalId].filter(Boolean).join(' for ');
      const when = count === 1 ? ago(firstMs) : `${count} times, first ${ago(firstMs)}, last ${ago(lastMs)}`;
      return `${request && `${request}: `}${error} (${when})${rule === undefined ? '' : `: ${rule}`}`;
    }),
    ...inLines('waits', waits, ({ text }) => text),
  ];
}
