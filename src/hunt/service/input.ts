/** `--input`: the records that the hunt sends itself. */
import { basename } from 'node:path';
import { messageOf, printable, sleep, systemClock } from '../../base/index.ts';
import { appendRecords, ensureTopic, type RecordToAppend, type Target } from '../../tools/target/index.ts';
import { fill, readAllContents, recordsOf } from '../../tools/contents/index.ts';
import type { HuntRule } from '../faults/rules.ts';

/** No JSON, Avro, Protobuf, XML or number. */
export const BAD_VALUE = '{unparsable';
const POLL_MS = 20;
/** Longer than the 5 s after which most clients commit, so that work remains after the first commit. */
const SPAN_MS = 6_000;
const MAX_STEPS = 30;
const MAX_PAUSE_MS = 750;
/** Some mistakes need a second record in the same fetch. */
const RECORDS_PER_STEP = 2;

/** The records of each topic. */
export type Input = readonly (readonly [topic: string, records: readonly RecordToAppend[]])[];

/**
 * Creates the topics and schemas of the files, and returns their records.
 * @param files `topic=path`, or the path of a contents file
 */
export async function prepareInput(target: Target, files: readonly string[]): Promise<Input> {
  const all: Input[number][] = [];
  for (const file of files) {
    const [, topic, path] = /^([\w.-]+)=(.+)$/s.exec(file) ?? [];
    const input: Input =
      topic === undefined || path === undefined
        ? await fromContents(target, file)
        : [await ofTopic(target, topic, { file: path })];
    if (input.every(([, records]) => records.length === 0)) throw new Error(`${path ?? file} has no records`);
    all.push(...input);
  }
  return all;
}

const warnings = new Set<string>();

/** Each run reads the files again. */
export function warnOnce(text: string): void {
  if (!warnings.has(text)) process.stderr.write(`ottla: warning: ${printable(text)}\n`);
  warnings.add(text);
}

async function fromContents(target: Target, path: string): Promise<Input> {
  let all;
  try {
    all = await readAllContents([path]);
  } catch (cause) {
    const advice = `For a file with one record in each line, name the topic: --input TOPIC=${basename(path)}`;
    throw new Error(`${messageOf(cause)}. ${advice}`, { cause });
  }
  const withoutInput = all.map((contents) => ({ ...contents, records: {}, groups: {} }));
  (await fill(target, withoutInput)).forEach(warnOnce);
  const input: Input[number][] = [];
  for (const [topic, given] of all.flatMap(({ records = {} }) => Object.entries(records)))
    input.push(await ofTopic(target, topic, given));
  await fill(
    target,
    all.map(({ groups = {} }) => ({ groups })),
  );
  return input;
}

async function ofTopic(target: Target, topic: string, given: Parameters<typeof recordsOf>[2]): Promise<Input[number]> {
  await ensureTopic(target, topic);
  return [topic, await recordsOf(target, topic, given, warnOnce)];
}

const stepsOf = (input: Input): number =>
  Math.min(Math.ceil(Math.max(0, ...input.map(([, records]) => records.length)) / RECORDS_PER_STEP), MAX_STEPS);

const pauseOf = (steps: number): number => Math.min(SPAN_MS / steps, MAX_PAUSE_MS);

/** The pause after the first step that puts a commit at this time into the middle of the other steps. */
export function leadFor(input: Input, commitMs: number): number {
  const steps = stepsOf(input);
  return Math.max(commitMs - (steps * pauseOf(steps) * 2) / 3, 0);
}

export interface Pace {
  /** A further pause after the first step. */
  readonly leadMs: number;
  /** Is asked before each further step. */
  readonly next: (isLast: boolean) => 'send' | 'wait' | 'end';
  /** The rules with `badRecord`. */
  readonly rules: readonly HuntRule[];
  readonly onBadRecord: (rule: HuntRule, place: string) => void;
}

/** Sends the records in steps, so that faults fall between them. No fault affects these requests. */
export async function sendInput(target: Target, input: Input, pace: Pace): Promise<void> {
  const steps = stepsOf(input);
  for (let step = 0; step < steps; step++) {
    const dueMs = systemClock.elapsed() + (step === 0 ? 0 : pauseOf(steps)) + (step === 1 ? pace.leadMs : 0);
    for (let next = pace.next(false); step > 0 && (next !== 'send' || systemClock.elapsed() < dueMs);) {
      if (next === 'end') return;
      await sleep(systemClock, POLL_MS);
      next = pace.next(step === steps - 1);
    }
    for (const [topic, records] of input) {
      const endOf = (count: number): number => Math.ceil((records.length * count) / steps);
      const from = endOf(step);
      const batch = records.slice(from, endOf(step + 1)).flatMap((record, at) => {
        const rule = pace.rules.find((each) => each.topic === topic && each.badRecord === from + at + 1);
        // With the key of the next record, it goes to the same partition, and that record replaces it in a table.
        return [
          ...(rule ? [{ rule, record: { ...record, value: Buffer.from(BAD_VALUE) } }] : []),
          { rule: undefined, record },
        ];
      });
      const places = await appendRecords(
        target,
        topic,
        batch.map(({ record }) => record),
      );
      for (const [at, { rule }] of batch.entries())
        if (rule) pace.onBadRecord(rule, `offset ${places[at]?.offset} of ${topic}-${places[at]?.partition}`);
    }
  }
}
