/** Findings as text, for failed tests and for the command line. */
import { counted } from '../../base/index.ts';
import type { Finding, FindingKind } from '../api/index.ts';
import { FINDING_KINDS } from './kinds.ts';
import { mistakesOf, type Mistake } from './mistakes.ts';
import type { TestFinding } from './report.ts';

/** More would not fit on a screen. */
const MAX_LISTED = 5;
const MAX_NAMED = 10;

/** For the message of a failed test. */
export function describeFindings(findings: readonly Finding[]): string {
  if (findings.length === 0) return 'no findings';
  return mistakesOf(findings).length <= MAX_LISTED
    ? listFindings(findings)
    : summariseFindings(findings, 'The method findings lists all.');
}

const headOf = (mistakes: readonly Mistake[]): string =>
  `${counted(mistakes.length, 'finding')} (docs/testing/findings.md)`;

/** @param maxNamed the limit of the topics, groups, clients and tests that a finding names */
export function listFindings(findings: readonly TestFinding[], maxNamed = MAX_NAMED): string {
  const mistakes = mistakesOf(findings);
  return [headOf(mistakes), ...mistakes.map((each) => describeFinding(each, maxNamed))].join('\n\n');
}

/** Among warnings, the loss of records comes before a risk, and what is unknown comes last. */
const FIRST_KINDS: readonly FindingKind[] = [
  'fails-on-kafka',
  'lost-write',
  'refused-write',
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
  const mistakes = mistakesOf(findings);
  const byKind = Map.groupBy(
    mistakes.toSorted((one, other) => rankOf(one) - rankOf(other)),
    ({ kind }) => kind,
  );
  const texts = [...byKind.values()].map((ofKind) => {
    const example = describeFinding(ofKind[0] as Mistake);
    return ofKind.length === 1 ? example : `${example}\n  ${countsOf(ofKind)}`;
  });
  return [headOf(mistakes), ...texts, ...(texts.length < mistakes.length ? [howToSeeAll] : [])].join('\n\n');
}

function countsOf(ofKind: readonly Mistake[]): string {
  const about = (['test', 'client', 'topic', 'group'] as const).flatMap((noun) => {
    const { size } = new Set(ofKind.flatMap((mistake) => mistake[`${noun}s`]));
    return size === 0 ? [] : counted(size, noun);
  });
  return `This is one of ${ofKind.length} findings of this kind${about.length === 0 ? '' : `, for ${about.join(', ')}`}.`;
}

const nameOf = (client: Finding['client']): string => (client?.id ? JSON.stringify(client.id) : 'without an id');

export function describeFinding(finding: TestFinding & Partial<Mistake>, maxNamed = MAX_NAMED): string {
  const { kind, severity, message, fix, count, at, client, evidence, test, tests = [test ?? []].flat() } = finding;
  const library = client?.library ? ` (${client.library})` : '';
  const who = client === null ? '' : `, client ${nameOf(client)}${library}`;
  const requests = evidence.requests.map(
    ({ at, api, version, nodeId, connection }) =>
      `Request: ${at} ${api} v${version}, connection ${connection} of broker ${nodeId}`,
  );
  const head = `${severity} ${kind}${who}${count > 1 ? `, ${count} times` : ''}${at ? `, ${count > 1 ? 'last ' : ''}at ${at}` : ''}`;
  const ofTests = tests.slice(0, maxNamed).map((name) => `Test: ${name}`);
  if (tests.length > maxNamed) ofTests.push(`And ${counted(tests.length - maxNamed, 'other test')}`);
  const names = (['topics', 'groups', 'clients'] as const).flatMap((plural) => {
    const all = finding[plural] ?? [];
    const listed = `${all.slice(0, maxNamed).join(', ')}${all.length > maxNamed ? ', ...' : ''}`;
    return all.length > 1 ? `The same for ${all.length} ${plural}: ${listed}` : [];
  });
  return [head, ...ofTests, message, ...names, `Fix: ${fix}`, ...requests].map(printable).join('\n  ');
}

/** Names and keys come from clients. Terminals obey control characters, and XML refuses them. */
export const printable = (text: string): string =>
  text.replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
