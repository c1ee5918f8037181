/** `--input`: the records that the hunt sends itself. */
import { basename } from 'node:path';
import { messageOf, sleep, systemClock } from '../base/index.ts';
import {
  appendRecords,
  ensureTopic,
  fill,
  readContents,
  recordsOf,
  type RecordToAppend,
  type Target,
} from '../tools/contents/index.ts';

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

async function fromContents(target: Target, path: string): Promise<Input> {
  let contents;
  try {
    contents = await readContents(path);
  } catch (cause) {
    const advice = `For a file with one record in each line, name the topic: --input TOPIC=${basename(path)}`;
    throw new Error(`${messageOf(cause)}. ${advice}`, { cause });
  }
  const { records = {}, groups = {}, ...rest } = contents;
  await fill(target, [rest]);
  const input: Input[number][] = [];
  for (const [topic, given] of Object.entries(records)) input.push(await ofTopic(target, topic, given));
  await fill(target, [{ groups }]);
  return input;
}

async function ofTopic(target: Target, topic: string, given: Parameters<typeof recordsOf>[2]): Promise<Input[number]> {
  await ensureTopic(target, topic);
  return [topic, await recordsOf(target, topic, given)];
}

/**
 * Sends the records in steps, so that faults fall between them. No fault affects these requests.
 * @param pace is asked before each step
 */
export async function sendInput(target: Target, input: Input, pace: () => 'send' | 'wait' | 'end'): Promise<void> {
  const most = Math.max(...input.map(([, records]) => records.length));
  const steps = Math.min(Math.ceil(most / RECORDS_PER_STEP), MAX_STEPS);
  for (let step = 0; step < steps; step++) {
    if (step > 0)
      do await sleep(systemClock, Math.min(SPAN_MS / steps, MAX_PAUSE_MS));
      while (pace() === 'wait');
    if (pace() === 'end') return;
    for (const [topic, records] of input) {
      const endOf = (count: number): number => Math.ceil((records.length * count) / steps);
      await appendRecords(target, topic, records.slice(endOf(step), endOf(step + 1)));
    }
  }
}
