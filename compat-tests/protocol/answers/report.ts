import type { Mismatch } from './compare.ts';
import type { Listed } from './listed.ts';

/** An unexpected difference and the versions in which it appears. */
interface UnexpectedDifference {
  readonly what: string;
  readonly versions: number[];
}

/** The results for one API. */
class ApiResults {
  readonly versions = new Set<number>();
  responses = 0;
  equal = 0;
  /** Number of responses with only listed differences. */
  expected = 0;
  readonly unexpected = new Map<string, UnexpectedDifference>();
  readonly listed = new Map<Listed, number>();
}

/** The number of compared responses by API, and the differences from Apache Kafka. */
export class Report {
  readonly #apis = new Map<string, ApiResults>();

  /** Counts a response; `expected` contains the listed differences in it. */
  count(api: string, version: number, expected: ReadonlySet<Listed>, isEqual: boolean): void {
    const results = this.#resultsOf(api);
    results.versions.add(version);
    results.responses++;
    if (!isEqual) return;
    if (expected.size === 0) results.equal++;
    else results.expected++;
    for (const each of expected) results.listed.set(each, (results.listed.get(each) ?? 0) + 1);
  }

  /** Adds an unexpected difference. */
  addDifference(api: string, version: number, title: string, what: string): void {
    const key = `${title}: ${what}`;
    const { unexpected } = this.#resultsOf(api);
    const difference = unexpected.get(key) ?? { what: key, versions: [] };
    difference.versions.push(version);
    unexpected.set(key, difference);
  }

  get responses(): number {
    return [...this.#apis.values()].reduce((sum, { responses }) => sum + responses, 0);
  }

  /** Returns a line for each unexpected difference. */
  unexpectedDifferences(): string[] {
    return [...this.#apis].flatMap(([api, { unexpected }]) =>
      [...unexpected.values()].map(({ what, versions }) => `${api} ${what} (${span(versions)})`),
    );
  }

  /** Returns the report as Markdown. */
  page(broker: string): string {
    const apis = [...this.#apis].sort(([one], [other]) => (one < other ? -1 : 1));
    const rows = apis.map(([api, { versions, responses, equal, expected }]) =>
      row([api, span([...versions]), responses, equal, expected, responses - equal - expected]),
    );
    return [
      `# Responses of ${broker} compared with Apache Kafka`,
      '',
      `${this.responses} responses compared field by field. "Listed" refers to docs/reference/differences.md.`,
      '',
      row(['API', 'versions', 'responses', 'equal', 'listed differences', 'other differences']),
      row(['---', '---', '---:', '---:', '---:', '---:']),
      ...rows,
      ...apis.flatMap(([api, results]) => section(api, results)),
      '',
    ].join('\n');
  }

  #resultsOf(api: string): ApiResults {
    const results = this.#apis.get(api) ?? new ApiResults();
    this.#apis.set(api, results);
    return results;
  }
}

function section(api: string, { unexpected, listed }: ApiResults): string[] {
  if (unexpected.size === 0 && listed.size === 0) return [];
  return [
    '',
    `## ${api}`,
    '',
    ...[...unexpected.values()].map(({ what, versions }) => `- ${span(versions)} ${what.replaceAll('\n', ' ')}`),
    ...[...listed].map(([{ what }, count]) => `- listed, in ${count} responses: ${what}`),
  ];
}

/** Formats versions: `v0-3,5`. */
function span(versions: readonly number[]): string {
  const runs: [number, number][] = [];
  for (const version of [...new Set(versions)].sort((a, b) => a - b)) {
    const last = runs.at(-1);
    if (last?.[1] === version - 1) last[1] = version;
    else runs.push([version, version]);
  }
  return `v${runs.map(([first, last]) => (first === last ? String(first) : `${first}-${last}`)).join()}`;
}

const row = (cells: readonly (string | number)[]): string => `| ${cells.join(' | ')} |`;

export const describeMismatch = ({ path, expected, actual }: Mismatch): string =>
  `${path === '' ? 'the response' : path}: apache ${expected}, other broker ${actual}`;
