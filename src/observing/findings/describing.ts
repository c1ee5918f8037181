/** Findings as text, for failed tests and for the command line. */
import { counted, groupBy } from '../../base/index.ts';
import type { Finding, FindingKind } from '../api/index.ts';
import { FINDING_KINDS } from './kinds.ts';
import type { TestFinding } from './report.ts';

/** More would not fit on a screen. */
const MAX_LISTED = 5;

/** For the message of a failed test. */
export function describeFindings(findings: readonly Finding[]): string {
  if (findings.length === 0) return 'no findings';
  return findings.length <= MAX_LISTED
    ? listFindings(findings)
    : summariseFindings(findings, 'The method findings lists all.');
}

export function listFindings(findings: readonly TestFinding[]): string {
  const equal = groupBy(findings, ({ kind, severity, fix, client, message, evidence, test }) =>
    JSON.stringify([
      test,
      kind,
      severity,
      fix,
      client === null && message,
      evidence.topic,
      evidence.group,
      evidence.transactionalId,
    ]),
  );
  const texts = [...equal.values()].map(([first, ...others]) => describeFinding(first as Finding) + alsoOf(others));
  return [`${counted(findings.length, 'finding')} (docs/testing/findings.md)`, ...texts].join('\n\n');
}

/** Among warnings, the loss of records comes before a risk, and what is unknown comes last. */
const FIRST_KINDS: readonly FindingKind[] = [
  'fails-on-kafka',
  'lost-write',
  'skipped-records',
  'duplicate-write',
  'reordered-write',
];
const LAST_KINDS: readonly FindingKind[] = ['unsafe-acks', 'incomplete'];

function rankOf({ severity, kind }: Finding): number {
  const place = FIRST_KINDS.includes(kind)
    ? FIRST_KINDS.indexOf(kind) - FIRST_KINDS.length
    : LAST_KINDS.indexOf(kind) + 1;
  return place + (severity === 'error' ? 0 : 2 * FINDING_KINDS.length);
}

/**
 * One entry for each kind, with its most serious finding as the example.
 * @param howToSeeAll printed if a finding is left out
 */
export function summariseFindings(findings: readonly Finding[], howToSeeAll: string): string {
  const byKind = groupBy(
    findings.toSorted((one, other) => rankOf(one) - rankOf(other)),
    ({ kind }) => kind,
  );
  const texts = [...byKind.values()].map((ofKind) => {
    const example = describeFinding(ofKind[0] as Finding);
    return ofKind.length === 1 ? example : `${example}\n  ${countsOf(ofKind)}`;
  });
  const head = `${counted(findings.length, 'finding')} (docs/testing/findings.md)`;
  return [head, ...texts, ...(texts.length < findings.length ? [howToSeeAll] : [])].join('\n\n');
}

function countsOf(ofKind: readonly Finding[]): string {
  const distinct = (noun: string, valueOf: (finding: TestFinding) => string | undefined): string[] => {
    const { size } = new Set(ofKind.flatMap((finding) => valueOf(finding) ?? []));
    return size === 0 ? [] : [counted(size, noun)];
  };
  const about = [
    ...distinct('test', ({ test }) => test),
    ...distinct('client', ({ client }) => client?.id),
    ...distinct('topic', ({ evidence }) => evidence.topic),
    ...distinct('group', ({ evidence }) => evidence.group),
  ];
  return `This is one of ${ofKind.length} findings of this kind${about.length === 0 ? '' : `, for ${about.join(', ')}`}.`;
}

const nameOf = (client: Finding['client']): string => (client?.id ? JSON.stringify(client.id) : 'without an id');

const MAX_NAMED_CLIENTS = 10;

function alsoOf(others: readonly Finding[]): string {
  if (others.length === 0) return '';
  const ids = others.slice(0, MAX_NAMED_CLIENTS).map(({ client }) => printable(nameOf(client)));
  return `\n  The same for ${counted(others.length, 'other client')}: ${ids.join(', ')}${others.length > ids.length ? ', ...' : ''}`;
}

export function describeFinding({ kind, severity, message, fix, count, client, evidence, test }: TestFinding): string {
  const library = client?.library ? ` (${client.library})` : '';
  const who = client === null ? '' : `, client ${nameOf(client)}${library}`;
  const requests = evidence.requests.map(
    ({ at, api, version, nodeId, connection }) =>
      `Request: ${at} ${api} v${version}, connection ${connection} of broker ${nodeId}`,
  );
  const head = `${severity} ${kind}${who}${count > 1 ? `, ${count} times` : ''}`;
  return [head, ...(test === undefined ? [] : [`Test: ${test}`]), message, `Fix: ${fix}`, ...requests]
    .map(printable)
    .join('\n  ');
}

/** Names and keys come from clients. Terminals obey control characters, and XML refuses them. */
export const printable = (text: string): string =>
  text.replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
