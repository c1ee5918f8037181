/** Findings as JUnit XML: one test case for each kind, so that a CI server shows when a kind appears or goes. */
import type { Finding, FindingKind } from '../api/index.ts';
import { describeFinding, printable } from './describing.ts';
import { FINDING_KINDS, withoutAllowed } from './kinds.ts';

export const escaped = (text: string): string => text.replace(/[&<>"]/g, (char) => `&#${char.charCodeAt(0)};`);

/** A check of the number of test cases must pass for a run without these kinds, as it does with earlier releases. */
const LATER_KINDS: readonly FindingKind[] = ['lost-write', 'fails-on-kafka'];

/** An allowed kind is a skipped test case. */
export function junitXml(findings: readonly Finding[], allow: readonly FindingKind[]): string {
  const failed = withoutAllowed(findings, allow);
  const isNamed = (kind: FindingKind): boolean => allow.includes(kind) || failed.some((each) => each.kind === kind);
  const cases = FINDING_KINDS.filter((kind) => !LATER_KINDS.includes(kind) || isNamed(kind)).map((kind) => {
    const start = `    <testcase classname="ottla.findings" name="${kind}"`;
    if (allow.includes(kind)) return `${start}><skipped message="allowed"/></testcase>`;
    const ofKind = failed.filter((finding) => finding.kind === kind);
    const [first] = ofKind;
    if (first === undefined) return `${start}/>`;
    const text = escaped(ofKind.map(describeFinding).join('\n\n'));
    return `${start}><failure type="${first.severity}" message="${escaped(printable(first.message))}">${text}</failure></testcase>`;
  });
  const failures = new Set(failed.map(({ kind }) => kind)).size;
  const counts = `tests="${cases.length}" failures="${failures}" errors="0" skipped="${new Set(allow).size}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites>',
    `  <testsuite name="Ottla findings" ${counts}>`,
    ...cases,
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}
