/** Compares each line of a report with the logs of the service, its database and the brokers. A line that sentences.ts lacks is false. */
import { OUTSIDE_TIMELINE, TIMELINE, TOLERANCE_MS, type Claim, type Evidence } from './sentences.ts';
import type { WitnessedRun } from './witnessed-run.ts';

const TIMED_LINE = /^ *(\d+\.\d\d) s {2}(.*)$/;

const compiled = (sentences: typeof TIMELINE) =>
  sentences.map(([pattern, check]) => ({ pattern: new RegExp(`^(?:${pattern})$`), check }));
const TABLE = { timeline: compiled(TIMELINE), others: compiled(OUTSIDE_TIMELINE) };

function linesOf(report: string) {
  return report
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      const [, seconds, text = line] = TIMED_LINE.exec(line) ?? [];
      const sentence = (seconds === undefined ? TABLE.others : TABLE.timeline).find(({ pattern }) =>
        pattern.test(text),
      );
      return { line, text, sentence, reportedMs: Number(seconds) * 1_000 };
    });
}

export const unknownLinesOf = (report: string): string[] =>
  linesOf(report).flatMap(({ line, sentence }) => (sentence === undefined ? line : []));

/** The lines that the service has printed well inside the timeline, and that it lacks. */
function omittedLines({ report, run }: Evidence, fromMs: number): string[] {
  const toMs = run.timesOf((each) => each.hasSigterm ?? each.exitCode !== undefined).at(-1) ?? -Infinity;
  const printed = run.entries.filter((each) => each.printed?.trim());
  // A kill can come between the witness's log and its output.
  const lastLines = new Set(new Map(printed.map((each) => [each.pid, each])).values());
  const inside = printed.filter(
    (each) =>
      !lastLines.has(each) && each.atMs > fromMs + TOLERANCE_MS.process && each.atMs < toMs - TOLERANCE_MS.process,
  );
  const texts = Map.groupBy(inside, (each) => each.printed?.replaceAll('\t', '  ').slice(0, 200));
  return [...texts]
    .filter(([text, { length }]) => report.split(` prints: ${text}`).length - 1 < length)
    .map(([text]) => `The timeline lacks: ${text}`);
}

function falseLinesIn(evidence: Evidence): string[] {
  const claims = linesOf(evidence.report).map(({ line, text, sentence, reportedMs }) => {
    const result = sentence ? (sentence.check?.(sentence.pattern.exec(text)?.slice(1) ?? [], evidence) ?? true) : false;
    const claim: Claim = typeof result === 'boolean' ? { holdsAt: () => result } : result;
    return { line, reportedMs, ...claim };
  });
  // The report counts from the start of its run, which only the lines with a time of the brokers tell exactly.
  const firstMs = evidence.run.entries[0]?.atMs ?? 0;
  const starts = claims
    .flatMap(({ times = [], reportedMs }) => times.map((ms) => Math.round((ms - reportedMs) / 10) * 10))
    .filter((startMs) => Math.abs(startMs - firstMs) < TOLERANCE_MS.process);
  const timelineMs = claims.find(({ reportedMs }) => reportedMs >= 0)?.reportedMs ?? Infinity;
  const falseLinesFrom = (startMs: number): string[] =>
    claims
      .filter(
        ({ holdsAt, reportedMs }, at) =>
          reportedMs < (claims[at - 1]?.reportedMs ?? NaN) || !holdsAt(startMs + reportedMs),
      )
      .map(({ line }) => line);
  return [
    ...shortest([...new Set([firstMs, ...starts])].map(falseLinesFrom)),
    ...omittedLines(evidence, firstMs + timelineMs),
  ];
}

const shortest = (lists: readonly string[][]): string[] =>
  lists.reduce((fewest, each) => (each.length < fewest.length ? each : fewest));

/** A hunt has many runs, and its report must hold for one of them. Returns the false lines for the run that fits best. */
export const falseLinesOf = (evidence: Omit<Evidence, 'run'>): string[] =>
  shortest(evidence.runs.map((run: WitnessedRun) => falseLinesIn({ ...evidence, run })));
