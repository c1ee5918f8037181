/** Findings as text, for failed tests and for the command line. */
import { counted, groupBy } from '../../base/index.ts';
import type { Finding } from '../api/index.ts';

export function describeFindings(findings: readonly Finding[]): string {
  if (findings.length === 0) return 'no findings';
  const equal = groupBy(findings, ({ kind, severity, fix, client, message, evidence }) =>
    JSON.stringify([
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

const MAX_NAMED_CLIENTS = 10;

function alsoOf(others: readonly Finding[]): string {
  if (others.length === 0) return '';
  const ids = others.slice(0, MAX_NAMED_CLIENTS).map(({ client }) => printable(JSON.stringify(client?.id)));
  return `\n  The same for ${counted(others.length, 'other client')}: ${ids.join(', ')}${others.length > ids.length ? ', ...' : ''}`;
}

export function describeFinding({ kind, severity, message, fix, count, client, evidence }: Finding): string {
  const library = client?.library ? ` (${client.library})` : '';
  const who = client === null ? '' : `, client ${JSON.stringify(client.id)}${library}`;
  const requests = evidence.requests.map(
    ({ at, api, version, nodeId, connection }) =>
      `Request: ${at} ${api} v${version}, connection ${connection} of broker ${nodeId}`,
  );
  const head = `${severity} ${kind}${who}${count > 1 ? `, ${count} times` : ''}`;
  return [head, message, `Fix: ${fix}`, ...requests].map(printable).join('\n  ');
}

/** Names and keys come from clients. Terminals obey control characters, and XML refuses them. */
export const printable = (text: string): string =>
  text.replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
