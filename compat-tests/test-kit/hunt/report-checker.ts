/** Compares the sentences of a report with the service's own log and the brokers' logs, which witness.mjs has kept. */
import { readFileSync } from 'node:fs';
import { errorName } from '../../../src/wire/index.ts';

/** Between the time of a line and that of its event. The witness starts and ends a little after the process that the hunt sees. */
const TOLERANCE_MS = { brokers: 100, process: 2_000 };

interface Partition {
  readonly partition?: number;
  readonly partitionIndex?: number;
  readonly index?: number;
  readonly errorCode?: number;
  readonly baseOffset?: number;
  readonly fetchOffset?: number;
  readonly highWatermark?: number;
  readonly committedOffset?: number;
  readonly records?: string | null;
}
type Topics = readonly {
  readonly partitions?: readonly Partition[];
  readonly partitionResponses?: readonly Partition[];
}[];

interface Entry {
  readonly atMs: number;
  readonly cluster?: string;
  readonly pid?: number;
  readonly hasStarted?: true;
  readonly printed?: string;
  readonly exitCode?: number;
  /** The offset of a record that the service has begun to process. */
  readonly got?: number;
  readonly id?: string;
  readonly request?: {
    readonly at: string;
    readonly api: string;
    readonly took?: number;
    readonly request: { readonly topics?: Topics };
    readonly answer?: { readonly responses?: Topics };
  };
  readonly topic?: string;
  readonly records?: readonly { partition: number; offset: number; key: string | null; value: string | null }[];
  readonly lines?: readonly string[];
}

/** What a line claims. */
type Claim =
  | { readonly holds: boolean }
  /** The times of the events that fit it. */
  | { readonly times: readonly number[]; readonly clock: keyof typeof TOLERANCE_MS };

const partitionsIn = (topics: Topics | undefined, index: string): Partition[] =>
  (topics ?? [])
    .flatMap(({ partitions, partitionResponses }) => partitions ?? partitionResponses ?? [])
    .filter((each) => (each.partition ?? each.partitionIndex ?? each.index) === Number(index));

function claimsIn(entries: readonly Entry[]): (line: string, report: string) => Claim | undefined {
  const pids = entries.filter(({ hasStarted }) => hasStarted).map(({ pid }) => pid);
  const requests = [...new Map(entries.map(({ id, request }) => [id, request])).values()].flatMap((each) =>
    each === undefined ? [] : { ...each, atMs: Date.parse(each.at) },
  );
  const inLog = (instance: string, fits: (entry: Entry) => boolean): Claim => ({
    times: entries.filter((each) => each.pid === pids[Number(instance) - 1] && fits(each)).map(({ atMs }) => atMs),
    clock: 'process',
  });
  const recordAt = (offset: string, topic: string, partition: string) =>
    entries
      .findLast((each) => each.topic === topic)
      ?.records?.find((each) => each.partition === Number(partition) && each.offset === Number(offset));
  const lines = entries.findLast((each) => each.lines)?.lines;
  const rules: [RegExp, (words: string[], report: string) => Claim | undefined][] = [
    [/ s {2}instance (\d+) starts$/, ([number = '']) => inLog(number, (each) => each.hasStarted === true)],
    [
      / s {2}instance (\d+) exits with (\d+)$/,
      ([number = '', code]) => inLog(number, ({ exitCode }) => exitCode === Number(code)),
    ],
    [
      / s {2}instance (\d+) prints: (.*?)(?:\.\.\.)?$/,
      ([number = '', text = '']) =>
        inLog(number, ({ printed }) => printed?.replaceAll('\t', '  ').startsWith(text) === true),
    ],
    [
      / gets offsets? (\d+)(?: to (\d+))? of \S+-(\d+)$/,
      ([from, to = from, index = '']) => ({
        clock: 'brokers',
        times: requests
          .filter(
            ({ api, request, answer }) =>
              api === 'Fetch' &&
              // A request in a fetch session can leave the offset out.
              partitionsIn(request.topics, index).every(({ fetchOffset = 0 }) => fetchOffset <= Number(from)) &&
              partitionsIn(answer?.responses, index).some(
                ({ records, highWatermark = 0 }) => /^\([1-9]/.test(records ?? '') && highWatermark > Number(to),
              ),
          )
          .map(({ atMs, took = 0 }) => atMs + took),
      }),
    ],
    [
      / commits \S+-(\d+) up to and including offset (\d+)$/,
      ([index = '', last]) => ({
        clock: 'brokers',
        times: requests
          .filter(({ api }) => api.endsWith('OffsetCommit'))
          .filter(({ request }) => partitionsIn(request.topics, index)[0]?.committedOffset === Number(last) + 1)
          .map(({ atMs }) => atMs),
      }),
    ],
    [
      / sends .* to \S+-(\d+)\b.*: (?:it gets ([A-Z_]+)|acknowledged with the batch at offset (\d+))$/,
      ([index = '', error = 'NONE', offset = '-1']) => ({
        clock: 'brokers',
        times: requests
          .filter(({ api }) => api === 'Produce')
          .filter(({ answer }) =>
            partitionsIn(answer?.responses, index).some(
              ({ errorCode = 0, baseOffset }) =>
                errorName(errorCode) === error && (errorCode !== 0 || baseOffset === Number(offset)),
            ),
          )
          .map(({ atMs }) => atMs),
      }),
    ],
    [
      / sends (\w+) (\d+) times until .*, and gets ([A-Z_]+)$/,
      ([api, count, error]) => {
        const codesIn = (answer: unknown) => [...JSON.stringify(answer ?? '').matchAll(/"errorCode":(-?\d+)/g)];
        const refused = requests.filter(
          (each) => each.api === api && codesIn(each.answer).some(([, code]) => errorName(Number(code)) === error),
        );
        return { holds: refused.length >= Number(count) };
      },
    ],
    [
      /FAULT: (a tombstone|a record with the value).* is written to offset (\d+) of (\S+)-(\d+)$/,
      ([what, offset = '', topic = '', index = ''], report) => {
        const earlier = report.slice(0, report.indexOf(` is written to offset ${offset} `));
        const isDelivered = [...earlier.matchAll(/ gets offsets? (\d+)(?: to (\d+))? of \S+-(\d+)$/gm)].some(
          ([, from, to = from, other]) => other === index && Number(from) <= +offset && +offset <= Number(to),
        );
        const { value } = recordAt(offset, topic, index) ?? {};
        return { holds: !isDelivered && value === (what === 'a tombstone' ? null : '{unparsable') };
      },
    ],
    [
      /^(?:Input:)? +offset (\d+) of (\S+)-(\d+), which has .*?(order-\d+)/,
      ([offset = '', topic = '', index = '', id = '']) => ({
        holds: new RegExp(`${id}(?!\\d)`).test(JSON.stringify(recordAt(offset, topic, index) ?? '')),
      }),
    ],
    [
      /^The input was (?:never delivered|delivered (once|twice))/,
      ([times = 'never'], report) => {
        const offset = Number(/^Input: +offset (\d+)/m.exec(report)?.[1]);
        // A client can drop a delivery before the service sees it, but cannot invent one.
        return {
          holds: entries.filter(({ got }) => got === offset).length <= ['never', 'once', 'twice'].indexOf(times),
        };
      },
    ],
    [
      /^(Expected|Actual): +the text "(.*)"/,
      ([which, text = '']) => lines && { holds: lines.includes(text) === (which === 'Actual') },
    ],
    [
      /the result is at offset (\d+) of (\S+)-(\d+)(?!\d|, in a transaction)/,
      ([offset = '', topic = '', index = '']) => ({ holds: recordAt(offset, topic, index) !== undefined }),
    ],
    [
      /; no (?:client sent|partition has) the result/,
      (_, report) => {
        const id = /^Expected: .*?(order-\d+)/m.exec(report)?.[1];
        const results = entries.findLast(({ topic }) => topic !== undefined && topic !== 'orders')?.records;
        return id === undefined
          ? undefined
          : { holds: !new RegExp(`${id}(?!\\d)`).test(JSON.stringify(results ?? '')) };
      },
    ],
  ];
  return (line, report) =>
    rules.flatMap(([pattern, claimOf]) => {
      const words = pattern.exec(line)?.slice(1);
      return (words && claimOf(words, report)) ?? [];
    })[0];
}

function falseLinesIn(report: string, entries: readonly Entry[]): string[] {
  const claimOf = claimsIn(entries);
  const claims = report.split('\n').map((line) => ({
    line,
    claim: claimOf(line, report),
    reportedMs: Number(/^ *([\d.]+) s {2}/.exec(line)?.[1]) * 1_000,
  }));
  // The report counts from the start of its run, which only the lines with a time of the brokers tell exactly.
  const firstMs = entries[0]?.atMs ?? 0;
  const starts = claims
    .flatMap(({ claim, reportedMs }) => (claim && 'times' in claim ? claim.times.map((ms) => ms - reportedMs) : []))
    .filter((startMs) => Math.abs(startMs - firstMs) < TOLERANCE_MS.process);
  return [firstMs, ...starts]
    .map((startMs) =>
      claims
        .filter(({ claim, reportedMs }, at) => {
          if (reportedMs < (claims[at - 1]?.reportedMs ?? NaN)) return true;
          if (claim === undefined || 'holds' in claim) return claim?.holds === false;
          return !claim.times.some((ms) => Math.abs(ms - startMs - reportedMs) <= TOLERANCE_MS[claim.clock]);
        })
        .map(({ line }) => line),
    )
    .reduce((fewest, each) => (each.length < fewest.length ? each : fewest));
}

/** A hunt has many runs, and its report must hold for one of them. Returns the false lines for the run that fits best. */
export function falseLinesOf(report: string, logFile: string): string[] {
  const entries = readFileSync(logFile, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Entry);
  // The services that log their records have a database, so their runs take turns.
  let latest: string | undefined;
  const runs = Map.groupBy(entries, ({ cluster }) => (latest = cluster ?? latest));
  return [...runs.values()]
    .map((run) => falseLinesIn(report, run))
    .reduce((fewest, each) => (each.length < fewest.length ? each : fewest));
}
