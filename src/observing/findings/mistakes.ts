/** One mistake of one client causes a finding for each topic, group and test. Reports and baselines count it once. */
import { stableName } from '../traffic/varying-names.ts';
import { laterOf, type TestFinding } from './report.ts';

/** The first finding of a mistake, with the count of all. */
export interface Mistake extends TestFinding {
  readonly clients: readonly string[];
  readonly topics: readonly string[];
  readonly groups: readonly string[];
  readonly tests: readonly string[];
}

/** Lower case, upper case, or camel case with words of three letters or more. */
const WORDS = /^([A-Z]{0,4}[a-z]*([A-Z][a-z]{2,})*|[A-Z]+)\d{0,2}$/;

/** Has `*` for each part that looks generated. Beyond `stableName`, these are random letters, and numbers that follow a word. */
export const namePattern = (name: string): string =>
  stableName(name.replace(/(?<=(?:^|[^a-z\d])[a-z]*[g-z][a-z]{2,})\d{3,}(?![a-z\d])/gi, '*'))
    .replace(/[a-z\d]{6,}/gi, (part) => (WORDS.test(part) && !/^[a-f\d]{12,}$/.test(part) ? part : '*'))
    .replace(/\*([-_.]\*)+/g, '*');

/** Java numbers its clients in the order of their creation. */
export const clientPattern = (id: string): string => namePattern(id.replace(/-\d+$/, '-*'));

export function mistakesOf(findings: readonly TestFinding[]): Mistake[] {
  const equal = Map.groupBy(findings, ({ kind, severity, client, message, fix }) =>
    JSON.stringify([kind, severity, fix, client === null ? message : [clientPattern(client.id), client.library]]),
  );
  return [...equal.values()].map((all) => {
    const distinct = (nameOf: (finding: TestFinding) => string | undefined): string[] => [
      ...new Set(all.flatMap((finding) => nameOf(finding) ?? [])),
    ];
    return {
      ...(all[0] as TestFinding),
      count: all.reduce((sum, { count }) => sum + count, 0),
      at: all.map(({ at }) => at).reduce(laterOf),
      clients: distinct(({ client }) => client?.id),
      topics: distinct(({ evidence }) => evidence.topic),
      groups: distinct(({ evidence }) => evidence.group),
      tests: distinct(({ test }) => test),
    };
  });
}
