/** The end of a hunt, as text, exit code and JUnit XML. */
import { dirname, resolve } from 'node:path';
import { diskFileSystem, printable } from '../../base/index.ts';
import { escaped, printable as validInXml } from '../../observing/index.ts';

export const EXIT_CODES = { clean: 0, inconclusive: 1, found: 3 } as const;

export interface Result {
  readonly outcome: keyof typeof EXIT_CODES;
  readonly headline: string;
  readonly lines: readonly string[];
}

export const inconclusive = (headline: string, ...lines: string[]): Result => ({
  outcome: 'inconclusive',
  headline,
  lines,
});

export const found = (headline: string, lines: readonly string[]): Result => ({
  outcome: 'found',
  headline: `FOUND: ${headline}.`,
  lines,
});

export function writeFile(path: string, text: string): void {
  diskFileSystem.makeDirectory(dirname(resolve(path)));
  diskFileSystem.replaceFile(resolve(path), text);
}

export const textOf = ({ headline, lines }: Result): string => [headline, ...lines].map(printable).join('\n');

export function junitOf(result: Result, seconds: number): string {
  const { outcome, headline } = result;
  const text = textOf(result).split('\n').map(validInXml).map(escaped).join('\n');
  const tag = { clean: 'system-out', inconclusive: 'error', found: 'failure' }[outcome];
  const message = outcome === 'clean' ? '' : ` message="${escaped(validInXml(headline))}"`;
  const counts = `tests="1" failures="${Number(tag === 'failure')}" errors="${Number(tag === 'error')}" skipped="0"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites>',
    `  <testsuite name="Ottla hunt" ${counts}>`,
    `    <testcase classname="ottla.hunt" name="no record is lost" time="${seconds.toFixed(1)}"><${tag}${message}>${text}</${tag}></testcase>`,
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}
