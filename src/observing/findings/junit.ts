/** Reports for CI servers, in JUnit's XML. */
import type { Finding, FindingKind } from '../api/index.ts';
import { describeFinding, printable } from './describing.ts';
import { FINDING_KINDS, withoutAllowed } from './kinds.ts';
import { mistakesOf } from './mistakes.ts';

export interface TestCase {
  readonly name: string;
  readonly seconds?: number;
  /** Absent for a test that has passed without output. */
  readonly result?: {
    readonly tag: 'failure' | 'error' | 'skipped' | 'system-out';
    readonly attributes: Readonly<Record<string, string>>;
    readonly text?: string;
  };
}

const escaped = (text: string): string => printable(text).replace(/[&<>"]/g, (char) => `&#${char.charCodeAt(0)};`);

function element(tag: string, attributes: Readonly<Record<string, string | number>>, content?: string): string {
  const texts = Object.entries(attributes).map(([name, value]) => ` ${name}="${escaped(String(value))}"`);
  return `<${tag}${texts.join('')}${content === undefined ? '/>' : `>${content}</${tag}>`}`;
}

export function junitXml(suite: string, cases: readonly TestCase[]): string {
  const count = (tag: string): number => cases.filter(({ result }) => result?.tag === tag).length;
  const lines = cases.map(({ name, seconds, result }) => {
    const attributes = {
      classname: `ottla.${suite}`,
      name,
      ...(seconds !== undefined && { time: seconds.toFixed(1) }),
    };
    const text = result?.text?.split('\n').map(escaped).join('\n');
    return `    ${element('testcase', attributes, result && element(result.tag, result.attributes, text))}\n`;
  });
  const counts = { tests: cases.length, failures: count('failure'), errors: count('error'), skipped: count('skipped') };
  const testSuite = element('testsuite', { name: `Ottla ${suite}`, ...counts }, `\n${lines.join('')}  `);
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n  ${testSuite}\n</testsuites>\n`;
}

/** One test case for each kind, so that a CI server shows when a kind appears or goes. An allowed kind is skipped. */
export function findingsXml(findings: readonly Finding[], allow: readonly FindingKind[]): string {
  const failed = withoutAllowed(findings, allow);
  const cases = FINDING_KINDS.map((name): TestCase => {
    if (allow.includes(name)) return { name, result: { tag: 'skipped', attributes: { message: 'allowed' } } };
    const ofKind = failed.filter(({ kind }) => kind === name);
    const [first] = ofKind;
    if (first === undefined) return { name };
    const attributes = { type: first.severity, message: first.message };
    return {
      name,
      result: {
        tag: 'failure',
        attributes,
        text: mistakesOf(ofKind)
          .map((each) => describeFinding(each, Infinity))
          .join('\n\n'),
      },
    };
  });
  return junitXml('findings', cases);
}
