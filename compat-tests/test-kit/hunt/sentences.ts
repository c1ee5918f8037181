/** Each sentence that the report of a finding or of a pass can have, and what the logs must show for it to be true. */
import { errorName } from '../../../src/wire/index.ts';
import { errorsIn, partitionsIn, type BrokerRequest, type Entry, type WitnessedRun } from './witnessed-run.ts';

/** Between the time of a line and that of its event. The witness starts and ends a little after the process that the hunt sees. */
export const TOLERANCE_MS = { brokers: 300, process: 2_000 };

export interface Evidence {
  readonly report: string;
  /** The run that the report may be about, and all runs of the hunt. */
  readonly run: WitnessedRun;
  readonly runs: readonly WitnessedRun[];
  /** The hunt's lines of progress, and the content of its file of faults. */
  readonly progress: string;
  readonly saved: string;
}

export interface Claim {
  /** Whether the sentence is true, if its line has this time. */
  readonly holdsAt: (atMs: number) => boolean;
  /** The exact times of the events that fit it. */
  readonly times?: readonly number[];
}

/** The groups of the pattern. */
type Words = readonly (string | undefined)[];
/** Undefined if the logs say nothing about it. */
type Check = (words: Words, evidence: Evidence) => Claim | boolean | undefined;

const near = (times: readonly number[], toleranceMs = TOLERANCE_MS.process): Claim => ({
  holdsAt: (atMs) => times.some((ms) => Math.abs(ms - atMs) <= toleranceMs),
});

function atRequest({ run }: Evidence, fits: (request: BrokerRequest) => boolean, isAtResponse = false): Claim {
  const times = run.requests.filter(fits).map(({ at, took = 0 }) => Date.parse(at) + (isAtResponse ? took : 0));
  return { ...near(times, TOLERANCE_MS.brokers), times };
}

const ofInstance = ({ run }: Evidence, number: string | undefined, fits: (entry: Entry) => unknown): Claim =>
  near(run.timesOf((each) => each.pid === run.pids[Number(number) - 1] && fits(each)));

const both = (one: Claim, other: Claim): Claim => ({ ...one, holdsAt: (ms) => one.holdsAt(ms) && other.holdsAt(ms) });

const hasApi: Check = ([api], evidence) => atRequest(evidence, (each) => each.api === api);
const hasSigterm: Check = (_, { run }) => near(run.timesOf((each) => each.hasSigterm));
const hasStart: Check = (_, { run }) => near(run.timesOf((each) => each.hasStarted).slice(1));
const disconnects = ({ run }: Evidence): Claim => near(run.timesOf((each) => each.hasDisconnected));
const isFrozen: Check = (_, { run }) => near(run.entries.flatMap(({ pausedMs }) => pausedMs ?? []));

/** A killed witness logs no exit code, and nothing later. */
const isKilled = ({ run }: Evidence): Claim => ({
  holdsAt: (atMs) =>
    run.pids.some((pid) => {
      const own = run.entries.filter((each) => each.pid === pid);
      return own.every((each) => each.exitCode === undefined && each.atMs <= atMs + TOLERANCE_MS.process);
    }),
});

/** @param text undefined for a request whose text is not shown */
const responseTimes = ({ run }: Evidence, text = ''): number[] =>
  run.timesOf(({ answeredQuery }) => text.split(' ').every((word) => answeredQuery?.includes(word)));

/** The lines of the first calm run that a run lacks. */
const missingIn = ({ lines }: WitnessedRun, { runs }: Evidence): string[] | undefined =>
  lines && runs[0]?.lines?.filter((line) => !lines.includes(line));

/** The replays are the last runs, and each has a line of progress unless the time ended it. */
const checkReplays: Check = ([failures, count], evidence) => {
  const { progress, report, runs } = evidence;
  const told = [...progress.matchAll(/replay of (\d+) rules? \((\d+) faults?\): (.*)/g)];
  const replays = told.map(([, rules, faults, outcome = ''], index) => ({
    sizes: [rules, faults],
    hasFailed: !/^(nothing lost|not compared|the application (stops|has moved))/.test(outcome),
    isCompared: !outcome.startsWith('not compared'),
    missing: missingIn(runs[runs.length - told.length + index] as WitnessedRun, evidence),
  }));
  const size = /^Smallest set of faults.*\((\d+) of/m.exec(report)?.[1];
  const failed = replays.filter(({ sizes, hasFailed }) => sizes.includes(size) && hasFailed).length;
  const passed = replays.filter(({ hasFailed }) => !hasFailed).length;
  return (
    Number(failures) <= failed &&
    Number(count) - Number(failures) <= passed &&
    replays.every(({ isCompared, hasFailed, missing }) => !isCompared || hasFailed || !missing?.length)
  );
};

const deliveriesOf = ({ run }: Evidence, [offset, , partition]: Words): number =>
  run.entries.filter(({ got }) => got === `${partition} ${offset}`).length;
const countOf = (times = 'never'): number => Number.parseInt(times) || ['never', 'once', 'twice'].indexOf(times);

const AMOUNT = String.raw`\d+ (?:lines? of the results|records? of \S+)`;
const MISSING = String.raw`\d+ of ${AMOUNT} (?:wrong or )?missing`;
const PLACE = String.raw`offset (\d+) of (\S+)-(\d+)`;
const DELIVERED = String.raw`was (?:never delivered|delivered (once|twice|\d+ times))(?:, but committed|, and (?:not committed|committed(?: after delivery \d+)?))?`;
const GROUP = String.raw`\d+ records(?: with ".*")?`;
const SENDER = String.raw`(?:instance \d+(?: or \d+)*|\S.*)`;
const REQUEST = String.raw`(?:one|the \d+(?:st|nd|rd|th)) (\w+) request of ".*"`;
const QUERY = String.raw`(?:"(.*?)(?:\.\.\.)?"|a request that may be a sign-in|a request without readable text)`;
const AT_QUERY = String.raw`FAULT: at (?:".*"|a request that may be a sign-in|a request without readable text), `;

const inputPlaceIn = (report: string): Words => new RegExp(`^Input: +${PLACE}`, 'm').exec(report)?.slice(1) ?? [];

/** A pattern for a whole line. Headings, advice and facts that no log has are without a check. */
type Sentence = readonly [pattern: string, check?: Check];

/** Without the time in front. */
export const TIMELINE: readonly Sentence[] = [
  [String.raw`instance (\d+) starts`, ([number], evidence) => ofInstance(evidence, number, (each) => each.hasStarted)],
  [
    String.raw`instance (\d+) exits with (\d+)`,
    ([number, code], evidence) => ofInstance(evidence, number, ({ exitCode }) => exitCode === Number(code)),
  ],
  [
    String.raw`instance (\d+) ends`,
    ([number], { run }) => ({
      holdsAt: (atMs) =>
        run.timesOf(({ pid }) => pid === run.pids[Number(number) - 1]).every((ms) => ms <= atMs + TOLERANCE_MS.process),
    }),
  ],
  [
    String.raw`(?:instance (\d+)|the command) prints: (.*?)(?:\.\.\.)?`,
    ([number = '1', text = ''], evidence) =>
      ofInstance(evidence, number, ({ printed }) => printed?.replaceAll('\t', '  ').startsWith(text)),
  ],
  [
    String.raw`${SENDER} gets offsets? (\d+)(?: to (\d+))? of \S+-(\d+)`,
    ([from, to = from, index], evidence) =>
      atRequest(
        evidence,
        ({ api, request, answer }) =>
          api === 'Fetch' &&
          // A request in a fetch session can leave the offset out.
          partitionsIn(request.topics, index).every(({ fetchOffset = 0 }) => fetchOffset <= Number(from)) &&
          partitionsIn(answer?.responses, index).some(
            ({ records, highWatermark = 0 }) => /^\([1-9]/.test(records ?? '') && highWatermark > Number(to),
          ),
        true,
      ),
  ],
  [
    String.raw`${SENDER} commits \S+-(\d+) (?:up to and including offset (\d+)|at its start)`,
    ([index, last = '-1'], evidence) =>
      atRequest(
        evidence,
        ({ api, request }) =>
          api.endsWith('OffsetCommit') && partitionsIn(request.topics, index)[0]?.committedOffset === Number(last) + 1,
      ),
  ],
  [
    String.raw`${SENDER} begins at the end of \S+, at offset \d+; (?:its group has (?:committed offset \d+|no offset)|it has no group)`,
    (_, evidence) => atRequest(evidence, ({ api }) => api === 'Fetch' || api === 'ListOffsets'),
  ],
  [
    String.raw`${SENDER} sends [a-z ]+ to \S+-(\d+)(?: \(producer .*\))?: (?:it gets ([A-Z_]+)|acknowledged(?: with acks=1)?, in the batch at offset (\d+))`,
    ([index, error = 'NONE', offset], evidence) =>
      atRequest(
        evidence,
        ({ api, answer }) =>
          api === 'Produce' &&
          partitionsIn(answer?.responses, index).some(
            ({ errorCode = 0, baseOffset }) =>
              errorName(errorCode) === error && (errorCode !== 0 || baseOffset === Number(offset)),
          ),
      ),
  ],
  [
    String.raw`${SENDER} sends [a-z ]+ to \S+(?: \(producer .*\))?: (?:with acks=0, it expects|(?:stored, but )?it gets) no response`,
    (_, evidence) => atRequest(evidence, ({ api }) => api === 'Produce'),
  ],
  [
    String.raw`${SENDER} sends (\w+) (\d+) times until [\d.]+ s, and gets (?:([A-Z_]+)|no error|no response)`,
    ([api, count, error], { run }) =>
      run.requests.filter((each) => each.api === api && (error === undefined || errorsIn(each).includes(error)))
        .length >= Number(count),
  ],
  [
    String.raw`the application sends ${QUERY} to \S+, and gets a response(?: after ([\d.]+) s)?`,
    ([text, seconds = '0'], evidence) => near(responseTimes(evidence, text).map((ms) => ms - Number(seconds) * 1_000)),
  ],
  [
    String.raw`the application sends ${QUERY} to \S+, and gets no response`,
    ([text], evidence) => ({
      // If the database has answered, the connection must have ended before the response passed the relay.
      holdsAt: (atMs) =>
        text === undefined ||
        !near(responseTimes(evidence, text), TOLERANCE_MS.brokers).holdsAt(atMs) ||
        evidence.run.timesOf((each) => each.hasDisconnected).some((ms) => ms >= atMs - TOLERANCE_MS.brokers),
    }),
  ],
  [
    String.raw`${AT_QUERY}the dependency \S+ (?:stalls|closes its connections and refuses new ones) for (\d+) s`,
    ([seconds], evidence) => ({
      holdsAt: (atMs) =>
        responseTimes(evidence).every(
          (ms) => ms < atMs + TOLERANCE_MS.process || ms > atMs + Number(seconds) * 1_000 - TOLERANCE_MS.process,
        ),
    }),
  ],
  [
    String.raw`${AT_QUERY}the (?:request|response) is lost: the connection to \S+ breaks (?:before it gets|after it has handled) (?:the request|request \d+ of those that followed ${PLACE})`,
    ([offset, ...place], evidence) =>
      (offset === undefined || evidence.run.recordAt(offset, ...place) !== undefined) && disconnects(evidence),
  ],
  [
    String.raw`${AT_QUERY}the request is lost: its connection to \S+ hangs for (\d+) s, and then breaks`,
    ([seconds], evidence) => ({
      // A kill ends the connection earlier.
      holdsAt: (atMs) =>
        evidence.run
          .timesOf((each) => each.hasDisconnected)
          .some(
            (ms) => ms >= atMs - TOLERANCE_MS.brokers && ms <= atMs + Number(seconds) * 1_000 + TOLERANCE_MS.process,
          ),
    }),
  ],
  [
    String.raw`FAULT: the schema registry drops a request of the application, and refuses connections for \d+ s`,
    (_, { run }) => near(run.timesOf((each) => each.isRegistryAway).slice(0, 1)),
  ],
  [
    String.raw`the (dependency \S+|schema registry) works again`,
    ([server], { report }) => {
      const [, from, seconds] =
        new RegExp(`([\\d.]+) s  FAULT: .*the ${server} .* for (\\d+) s$`, 'm').exec(report) ?? [];
      const [, to] = new RegExp(`([\\d.]+) s  the ${server} works again`).exec(report) ?? [];
      return Math.abs(Number(to) - Number(from) - Number(seconds)) * 1_000 <= TOLERANCE_MS.process;
    },
  ],
  [
    String.raw`(?:the brokers can be reached|\S+ has a leader) again`,
    (_, { report }) => {
      const [, from, seconds, to] =
        /([\d.]+) s {2}FAULT: .* (?:leader|reached) for (\d+) s,[^]*? ([\d.]+) s {2}.* (?:leader|reached) again/.exec(
          report,
        ) ?? [];
      return Math.abs(Number(to) - Number(from) - Number(seconds)) * 1_000 <= TOLERANCE_MS.brokers;
    },
  ],
  [String.raw`the hanging connection to \S+ breaks`, (_, evidence) => disconnects(evidence)],
  [
    String.raw`instance \d+ sends its last (?:request to the brokers, (\w+),|Fetch request,) and gets .*\. It still runs at ([\d.]+) s`,
    ([api, seconds], { run }) => {
      const endMs = (run.entries[0]?.atMs ?? 0) + Number(seconds) * 1_000 - TOLERANCE_MS.process;
      const last = run.requests.findLast(
        (each) => (api !== undefined || each.api === 'Fetch') && Date.parse(each.at) < endMs,
      );
      return near(last === undefined ? [] : [Date.parse(last.at)]);
    },
  ],
  [String.raw`the input has the new schema id (\d+) in place of \d+ from now on`],
  [
    String.raw`FAULT: the application is killed just (?:before|after) ${REQUEST}`,
    ([api], evidence) =>
      both(
        atRequest(evidence, (each) => each.api === api),
        isKilled(evidence),
      ),
  ],
  [
    String.raw`FAULT: the application (?:is killed as it gets records after ${REQUEST}|gets SIGKILL)|the old instance gets SIGKILL after \d+ s`,
    (_, evidence) => isKilled(evidence),
  ],
  [String.raw`FAULT: the application gets SIGTERM(?: (?:at|as it gets records after) ${REQUEST})?`, hasSigterm],
  [String.raw`FAULT: a rolling deployment begins (?:at|as it gets records after) ${REQUEST}`, hasStart],
  [String.raw`the new instance has (?:joined the group|not come up), and the old one gets SIGTERM`, hasSigterm],
  [String.raw`${AT_QUERY}the application freezes, and this request to \S+ waits until it wakes up`, isFrozen],
  [
    String.raw`FAULT: the application freezes(?: as it gets records after ${REQUEST}|, and ${REQUEST} is not handled)`,
    isFrozen,
  ],
  ['the new instance has joined the group, in place of the frozen one', (_, { run }) => run.pids.length > 1],
  ['the frozen instance wakes up', (_, { run }) => near(run.timesOf((each) => each.pausedMs))],
  [
    String.raw`FAULT: (a tombstone, a record without a value,|a record with the value \{unparsable) is written to ${PLACE}`,
    ([what, ...place], { run }) =>
      run.recordAt(...place)?.value === (what?.includes('tombstone') ? null : '{unparsable'),
  ],
  [String.raw`FAULT: (?:\S+ has no leader|no broker can be reached) for .*, from ${REQUEST} on`, hasApi],
  [
    String.raw`FAULT: the (?:leader moves|coordinator moves|member is removed from its group) just before ${REQUEST} is handled`,
    hasApi,
  ],
  [
    String.raw`FAULT: ${REQUEST} gets ([A-Z_]+)`,
    ([api, error = ''], evidence) =>
      atRequest(evidence, (each) => each.api === api && (each.answer === undefined || errorsIn(each).includes(error))),
  ],
  [String.raw`FAULT: the response to ${REQUEST} is (?:lost|changed)`, hasApi],
  [String.raw`FAULT: the connection closes before ${REQUEST} is handled`, hasApi],
  [String.raw`FAULT: ${REQUEST} (?:gets only a part of the records|is delayed by .*)`, hasApi],
  [String.raw`--kill (?:exited with|did not end within) .*`],
  [
    String.raw`not shown: (?:later deliveries, commits and requests|the next \d+ requests?|the log of .* until now, which is too long)`,
  ],
];

const FINDING: readonly Sentence[] = [
  [
    String.raw`FOUND: (\d+) of ${AMOUNT} (?:is|are) (?:lost|wrong|wrong or missing)\.`,
    ([count], evidence) => (missingIn(evidence.run, evidence)?.length ?? Number(count)) === Number(count),
  ],
  [String.raw`FOUND: ${AMOUNT} (?:has|have) a value that no calm run has\.`],
  [String.raw`FOUND: (?:records of \S+ are (?:lost|out of order)|(?:the results have|\S+ has) \d+ duplicates?)\.`],
  [
    String.raw`FOUND: the (?:command exited with \d+|command did not end|application (?:did not finish its input|fetched all its input, and then made no progress))(?:, with ${MISSING})?\.`,
  ],
  [String.raw`FOUND: the application stops at the (?:tombstone|bad record), with (?:${MISSING}|wrong results)\.`],
  [
    String.raw`(Expected|Actual): +the text "(.*)"(?:, as in a calm run)?`,
    ([which, text = ''], { run, report }) =>
      run.lines && run.lines.includes(text) === (which === 'Actual' || report.includes('more often than')),
  ],
  [String.raw`Expected: (?:no such result|(?:first )?(?:the text|key|value|no value).*)`],
  [
    String.raw`Actual: +(?:the first record is at|the same, more often than in a calm run: at) ${PLACE}, .*`,
    (place, { run }) => run.recordAt(...place) !== undefined,
  ],
  [String.raw`Actual: +(?:nothing(?: like it, but .*, which no calm run has)?|(?:the text|key|value|no value).*)`],
  [
    String.raw`Actual: +(?:the same, more often than in a calm run.*|more results than in a calm run, and no two of them are equal)`,
  ],
  [
    String.raw`Actual: +The (?:broker acknowledged .* and stored nothing: .*|group .* committed offset .*, but had not been sent .*)`,
  ],
  [
    String.raw`(?:Input:)? +${PLACE}, which has (.*?)(?:\. It ${DELIVERED})?`,
    ([offset, topic, index, text = '', times], evidence) => {
      const record = JSON.stringify(evidence.run.recordAt(offset, topic, index) ?? null);
      const id = /order-\d+/.exec(text)?.[0] ?? 'value';
      return (
        new RegExp(`${id}(?!\\d)`).test(record) &&
        (!times || deliveriesOf(evidence, [offset, topic, index]) <= countOf(times))
      );
    },
  ],
  [String.raw`Input: +${GROUP}| +and \d+ more`],
  [
    String.raw`Batch: +it came with offset (\d+), which has .*`,
    ([offset], { run, report }) => run.recordAt(offset, ...inputPlaceIn(report).slice(1)) !== undefined,
  ],
  [String.raw`Timeline(?:, without \d+ earlier faults?)?:`],
  [
    String.raw`The input ${DELIVERED}\.`,
    // A client can drop a delivery before the service sees it, but cannot invent one.
    ([times], evidence) => deliveriesOf(evidence, inputPlaceIn(evidence.report)) <= countOf(times),
  ],
  [String.raw`Of the ${GROUP}, (?:none was|1 was|\d+ were) delivered more than once(?:, and \d+ never)?\.`],
  [
    String.raw`The expected (\S+) is the (?:count|sum) of all ${GROUP}\. The actual (\S+) is (\S+) (higher|lower)\.`,
    ([expected, actual, difference, direction]) =>
      Number(actual) - Number(expected) === Number(difference) * (direction === 'higher' ? 1 : -1),
  ],
  [String.raw`--results printed the expected line before the (?:restart|frozen instance woke up)\.`],
  [
    String.raw`All \d+ of these results (?:have their input in|were sent to) one partition, (\S+)-(\d+)\.`,
    ([topic, index], evidence) => {
      const records = evidence.run.entries.findLast((each) => each.topic === topic)?.records ?? [];
      const others = JSON.stringify(records.filter(({ partition }) => partition !== Number(index)));
      return missingIn(evidence.run, evidence)?.every((line) => !others.includes(`${line.split(/[| ]/)[0]}\\"`));
    },
  ],
  [String.raw`--results does not print the expected line at the end\.`],
  [String.raw`The result is at ${PLACE}, in a transaction that was not committed\.`],
  [
    String.raw`(?:No client sent the result|No partition has the result|The result was sent .*, and no partition has it)\.`,
    (_, { run, report }) => {
      const id = /^Expected: .*?(order-\d+)/m.exec(report)?.[1];
      const results = run.entries.findLast(({ topic }) => topic !== undefined && topic !== 'orders')?.records;
      return id === undefined ? undefined : !new RegExp(`${id}(?!\\d)`).test(JSON.stringify(results ?? ''));
    },
  ],
  [
    String.raw`The last value of each key is right\. If only that counts, give \S+ cleanup\.policy=compact with --contents\.`,
  ],
  [String.raw`The command printed at the end:| {2}\| .*`],
  [String.raw`The usual mistakes behind such a timeline, and their fixes: \S+`],
];

const REPLAYS: readonly Sentence[] = [
  [
    String.raw`The run had (\d+ faults?) \((.*)\)\.`,
    ([faults, name], { progress }) => progress.includes(`${name} (${faults})`),
  ],
  [String.raw`The run had these faults of .*:|(?:This needs no fault\. )?To repeat it:`],
  [
    String.raw`Smallest set of faults(?: so far)? \((\d+) of \d+\):`,
    ([count], { saved }) => (JSON.parse(saved) as unknown[]).length === Number(count),
  ],
  [String.raw` {2}(\{.*\}),?`, ([rule = ''], { saved }) => saved.includes(rule)],
  [String.raw`With them, (\d+) of (\d+) replays? failed(?:, and \d+ could not be compared)?\.`, checkReplays],
  [String.raw`No time was left to replay them\.|Fewer may be enough; a longer --time would tell\.`],
  [String.raw`So a pass with these faults does not show that the problem is fixed\.`],
  [
    String.raw`The faults are saved in .*\. To repeat them(?:, also as a regression test)?:`,
    (_, { saved }) => saved !== '',
  ],
  [String.raw`.* cannot be written: .*|\[|\]|To repeat the faults, save them there, and run:|The replays failed: .*`],
  [String.raw` {2}ottla hunt .*`],
];

const PASS: readonly Sentence[] = [
  [String.raw`Compared(?:, for \d+ records? of input)?: .*\.`],
  [
    String.raw`No record was lost in (\d+) runs? with faults\.`,
    ([count], { progress }) =>
      Number(count) <= [...progress.matchAll(/ s {2}run \d+, .*\([1-9]\d* faults?\): /g)].length,
  ],
  [
    String.raw`Control: (?:when no consumer got|with .* in) the record of .*, (the command (?:failed|did not end)|\d+ of ${AMOUNT} (?:changed|went missing))\.`,
    ([sign], { progress }) => progress.includes(`: ${sign}`),
  ],
  [String.raw`Control: with .*, nothing that is compared changed\. The hunt would not see such a wrong value\.`],
  [String.raw`Control: no value was changed, because the input has no text or schema that allows it\.`],
  [String.raw`Tried: only the faults of .*\. Leave out --faults to search for others\.`],
  [
    String.raw`Tried: (.*)\.`,
    ([kinds = ''], { progress }) => kinds.split(', ').every((kind) => progress.includes(kind.replace(/ \(\d+\)$/, ''))),
  ],
  [String.raw`Not tried: .*\. It needs --time .*, or alone --only .*\.|Not tried: the kinds that --only leaves out\.`],
  [String.raw`Not tried, (?:because no run with it was compared|for lack of .*): .*\.|Not compared: .*\.`],
  [
    String.raw`The connection to \S+ broke .* of those that follow a record\.(?: Not tried: the others .*| A request without a response .*)?`,
  ],
  [String.raw`In the run with .*, the application (?:stops at|has moved) .*\.`],
  [
    String.raw`This rule has changed no request: .*|The runs had \d+ duplicates?; --fail-on-duplicates reports the first\.`,
  ],
  [String.raw`\S+ is not compared, because the calm runs wrote different numbers of records to it\.`],
  [String.raw`Even without faults, \d+ records gave only .*|The relay of \S+ has had .*`],
  [String.raw`Each topic has its input in one partition, .*`],
  [String.raw`The application committed no offset in a calm run\. .*`],
];

export const OUTSIDE_TIMELINE: readonly Sentence[] = [...FINDING, ...REPLAYS, ...PASS];
