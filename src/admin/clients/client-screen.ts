/** The clients of a broker as text, for `ottla explain`, the console and a failed `ottla run`. */
import { counted, listed, printable, shortened } from '../../base/index.ts';
import { durationText } from '../lag/lag-causes.ts';
import type { ClientReport, Wait } from './client-reports.ts';

/** About one screen. */
const MAX_LINES = 36;
/** Limit of the names in a line, and of the refusals and the waits of a client. */
const MAX_ITEMS = 4;
/** A client whose problem is older than this comes after the healthy ones, ms. */
const RECENT_MS = 3_600_000;

/** A healthy consumer has these waits too, until the next record arrives. */
const IDLE_WAITS: ReadonlySet<Wait['kind']> = new Set(['already read', 'no records']);

/** Leaves out the clients that have only read metadata, and the clients of Ottla's own brokers and commands that have written nothing. */
export const applicationClients = (reports: readonly ClientReport[]): ClientReport[] =>
  reports.filter(({ writes, reads, groups, refusals, connections, software }) => {
    if ([writes, groups, refusals].some(({ length }) => length > 0)) return true;
    const signs = [connections > 0, reads.length > 0];
    return software.startsWith('ottla ') ? signs.every(Boolean) : signs.some(Boolean);
  });

/** 0 is the most important. */
function rankOf({ refusals: [refusal], waits, writes, connections, lastMs }: ClientReport, nowMs: number): number {
  const isRecent = nowMs - lastMs < RECENT_MS;
  return [
    refusal !== undefined && nowMs - refusal.lastMs < RECENT_MS,
    connections > 0 && waits.some(({ kind }) => !IDLE_WAITS.has(kind)),
    isRecent && writes.some(({ similarTopic }) => similarTopic !== undefined),
    connections > 0 && waits.length > 0,
    true,
  ].indexOf(true);
}

/** Equal for clients with the same refusals and waits, such as the runs of a job with a random client id. */
function problemKey(client: ClientReport): unknown {
  const refusals = client.refusals.map(({ api, error, topic, group }) => [api, error, topic, group].join());
  const waits = client.waits.map(({ kind, topic, group }) => [kind, topic, group].join());
  const problems = [...refusals, ...waits].sort();
  return problems.length === 0 ? client : problems.join('\n');
}

/** Empty if there is no client to show. */
export function clientScreen(reports: readonly ClientReport[], nowMs: number): string {
  const clients = applicationClients(reports).sort((one, other) => rankOf(one, nowMs) - rankOf(other, nowMs));
  const blocks: string[] = [];
  let lineCount = 0;
  let hidden = clients.length;
  for (const same of Map.groupBy(clients, problemKey).values()) {
    const [client, ...others] = same as [ClientReport, ...ClientReport[]];
    const facts = factLines(client, nowMs);
    if (others.length > 0)
      facts.push([
        'also',
        `The same applies to ${listed(
          others.map(({ clientId }) => clientId || '(no client id)'),
          MAX_ITEMS,
        )}.`,
      ]);
    const lines = [headOf(client, nowMs), ...facts.map(([label, text]) => `  ${label.padEnd(8)} ${text}`)].map(
      printable,
    );
    lineCount += lines.length + 1;
    if (lineCount > MAX_LINES && blocks.length > 0) break;
    blocks.push(lines.join('\n'));
    hidden -= same.length;
  }
  if (hidden > 0)
    blocks.push(`And ${counted(hidden, 'other client')}. To see one, give ottla explain its id, topic or group.`);
  return blocks.join('\n\n');
}

const agoText = (ms: number): string => `${durationText(1000 * Math.max(0, Math.round(ms / 1000)))} ago`;

function headOf({ clientId, software, principal, connections, lastMs }: ClientReport, nowMs: number): string {
  const details = [software, principal === 'User:ANONYMOUS' ? '' : principal].filter(Boolean).join(', ');
  const state = connections > 0 ? 'connected' : 'gone';
  return `${clientId || '(no client id)'}${details && ` (${details})`}: ${state}, last seen ${agoText(nowMs - lastMs)}`;
}

type Line = readonly [label: string, text: string];

export function factLines(
  { writes, reads, groups, refusals, waits, connections }: ClientReport,
  nowMs: number,
): Line[] {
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
    ...inLines(
      'unread',
      writes.filter(({ similarTopic }) => similarTopic !== undefined),
      ({ topic, similarTopic }) => `No client has read ${topic}. Did you mean ${similarTopic}, which a client reads?`,
    ),
    ...inLines(connections > 0 ? 'waits' : 'waited', waits, ({ text }) => text),
  ];
}
