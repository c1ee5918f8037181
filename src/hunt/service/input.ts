/** `--input`: the records that the hunt sends itself. */
import { basename } from 'node:path';
import { messageOf, printable, systemClock } from '../../base/index.ts';
import { appendRecords, ensureTopic, type RecordToAppend, type ClusterAccess } from '../../operations/target/index.ts';
import { fill, readAllContents, recordsOf } from '../../operations/contents/index.ts';
import { inOrder, RECORDS_PER_STEP, type InputOrder } from './input-order.ts';

const MAX_STEPS = 30;

/** The records of each topic. */
export type Input = readonly (readonly [topic: string, records: readonly RecordToAppend[]])[];

/**
 * Creates the topics and schemas of the files, and returns their records.
 * @param files `topic=path`, or the path of a contents file
 */
export async function prepareInput(target: ClusterAccess, files: readonly string[], order: InputOrder): Promise<Input> {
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
  const partitionsOf = (topic: string): number => target.image().topics.byName(topic)?.partitions.length ?? 1;
  return all.map(([topic, records]) => [topic, inOrder(records, partitionsOf(topic), order)]);
}

const warnings = new Set<string>();

/** Each run reads the files again. */
export function warnOnce(text: string): void {
  if (!warnings.has(text)) process.stderr.write(`ottla: warning: ${printable(text)}\n`);
  warnings.add(text);
}

async function fromContents(target: ClusterAccess, path: string): Promise<Input> {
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

async function ofTopic(
  target: ClusterAccess,
  topic: string,
  given: Parameters<typeof recordsOf>[2],
): Promise<Input[number]> {
  await ensureTopic(target, topic);
  return [topic, await recordsOf(target, topic, given, warnOnce)];
}

/** @param isSingle whether each record is to have a step of its own, as far as the limit allows */
export function stepsOf(input: Input, isSingle = false): number {
  const most = Math.max(0, ...input.map(([, records]) => records.length));
  const steps = Math.min(most, RECORDS_PER_STEP * MAX_STEPS);
  return isSingle ? steps : Math.ceil(steps / RECORDS_PER_STEP);
}

/** A record to send, and the callback that gets its partition and offset. */
export interface Outgoing {
  readonly record: RecordToAppend;
  /** A consumer can get the record before the hunt gets the response, so the time is that of the request. */
  readonly onWritten?: (place: string, atMs: number) => void;
}

export interface Feed {
  readonly steps: number;
  /** Resolves when the step with this index is due; to false if the run is over. */
  readonly due: (step: number) => Promise<boolean>;
  /** What to send for the record with this number in its topic, from 1. */
  readonly outgoing: (topic: string, number: number, record: RecordToAppend) => Promise<readonly Outgoing[]>;
}

/** Sends the records in steps, so that faults fall between them. No fault affects these requests. */
export async function sendInput(target: ClusterAccess, input: Input, feed: Feed): Promise<void> {
  const { steps } = feed;
  for (let step = 0; step < steps && (await feed.due(step)); step++)
    for (const [topic, records] of input) {
      const endOf = (count: number): number => Math.ceil((records.length * count) / steps);
      const from = endOf(step);
      const batch: Outgoing[] = [];
      for (const [at, record] of records.slice(from, endOf(step + 1)).entries())
        batch.push(...(await feed.outgoing(topic, from + at + 1, record)));
      const atMs = systemClock.elapsed();
      const places = await appendRecords(
        target,
        topic,
        batch.map(({ record }) => record),
      );
      for (const [at, { offset, partition }] of places.entries())
        batch[at]?.onWritten?.(`offset ${offset} of ${topic}-${partition}`, atMs);
    }
}
