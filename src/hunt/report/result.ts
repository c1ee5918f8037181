/** The end of a hunt, as text, exit code and JUnit XML. */
import { printable } from '../../base/index.ts';
import { junitXml } from '../../observing/index.ts';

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

export const textOf = ({ headline, lines }: Result): string => [headline, ...lines].map(printable).join('\n');

export function junitOf(result: Result, seconds: number): string {
  const { outcome, headline } = result;
  const tag = ({ clean: 'system-out', inconclusive: 'error', found: 'failure' } as const)[outcome];
  const attributes: Record<string, string> = outcome === 'clean' ? {} : { message: headline };
  return junitXml('hunt', [{ name: 'no record is lost', seconds, result: { tag, attributes, text: textOf(result) } }]);
}
