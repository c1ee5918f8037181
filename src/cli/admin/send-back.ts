/** `ottla topics send-back` */
import type { Command } from 'commander';
import {
  allSucceeded,
  describeTopics,
  offsetsAt,
  partitionName,
  readRanges,
  type TopicDescription,
} from '../../client/index.ts';
import { NO_ORIGIN, SAME_ORIGINAL, sendBack } from '../../admin/index.ts';
import { parseFilter, Schemas, selection, statesOf, undecidedNote } from '../../schemas/readable-records/index.ts';
import { counted } from '../output/text.ts';
import { asFlag } from '../records/filtering.ts';
import { PREVIEW, type Define } from '../session/action.ts';
import { listOf, wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

interface SendBackOptions {
  readonly filter?: ReturnType<typeof parseFilter>;
  readonly partition?: readonly number[];
  readonly offset?: readonly number[];
  readonly to?: string;
  readonly again?: boolean;
  readonly execute?: boolean;
}

export function addSendBack(topics: Command, define: Define): void {
  define(topics.command('send-back <topic>'), sendLettersBack)
    .description('preview or send the dead letters of a topic back to the topics that their headers name')
    .option('--filter <search>', 'only records that match, as in consume', asFlag(parseFilter))
    .option('-p, --partition <numbers>', 'only these partitions', listOf(wholeNumber(0)))
    .option(
      '-o, --offset <numbers>',
      'only the records at these offsets',
      listOf(wholeNumber(0, Number.MAX_SAFE_INTEGER)),
    )
    .option('--to <topic>', 'the destination of records whose headers name no topic')
    .option('--again', 'also send the records that may have been sent back before')
    .option('--execute', 'send them');
}

async function sendLettersBack(session: Session, topic: string, options: SendBackOptions): Promise<void> {
  const { filter, partition: numbers, offset: offsets, to, again = false, execute = false } = options;
  const { output } = session;
  const client = await session.client();
  const [{ id, partitions: all }] = allSucceeded(await describeTopics(client, [topic])) as [TopicDescription];
  const partitions = [...new Set(numbers ?? all.keys())].map((partition) => ({ topic, partition }));
  const starts = await offsetsAt(client, partitions, 'earliest', undefined);
  const highWatermarks = await offsetsAt(client, partitions, 'latest', undefined);
  const ends = await offsetsAt(client, partitions, 'latest', 'read_committed');
  const ranges = partitions.map((each, at) => ({ ...each, topicId: id, offset: starts[at] ?? 0, end: ends[at] ?? 0 }));
  for (const [at, range] of ranges.entries())
    if (range.end < (highWatermarks[at] ?? 0))
      output.fail(`an open transaction hides the records of ${partitionName(range)} from offset ${range.end} on`);
  const notes = new Set(filter?.hints);
  const doubts = new Set<string>();
  const schemas = new Schemas(
    () => session.registry(),
    ({ message }) => void doubts.add(`the filter may have missed records: ${message}`),
  );
  const absent = new Set(offsets);
  let undecided: string | undefined;
  const onUnread = (_: unknown, misfit: string | undefined): void =>
    void notes.add((undecided ??= `The filter ${undecidedNote(misfit)}.`));
  const select = filter && selection({ filter }, schemas, onUnread);
  const isInternal = async (name: string): Promise<boolean> =>
    (await statesOf(client, [name]))[0]?.contents !== undefined;
  // The console adds the number of resets of a test broker to the id.
  const request = { source: `${topic} ${id} 0`, sends: execute, to, again, originals: new Set<string>(), isInternal };
  // Letters that are noted as begun count as doubtful, so those under way are finished.
  const stop = execute ? session.stopSignal() : undefined;
  let isCutShort = false as boolean;
  const { sent, skipped, repeats, failure } = await sendBack(client, request, async (take) => {
    for await (const records of readRanges(client, ranges, {
      isolation: 'read_committed',
      onIncident: session.report,
    })) {
      if ((isCutShort = stop?.aborted === true)) break;
      const chosen = records.filter(({ offset }) => offsets?.includes(offset) !== false);
      for (const { offset } of chosen) absent.delete(offset);
      await take(select === undefined ? chosen : await select(chosen));
    }
  });
  for (const note of notes) output.note(note);
  for (const doubt of doubts) output.fail(doubt);
  if (absent.size > 0 && failure === undefined && !isCutShort)
    output.fail(`${topic} has no committed record at offset ${[...absent].join(', ')}`);
  const total = counted(
    sent.reduce((sum, [, count]) => sum + count, 0),
    'record',
  );
  const rows = sent.map(([topic, records]) => ({ topic, records }));
  const reasons = (counts: typeof skipped) => counts.map(([reason, records]) => ({ reason, records }));
  await output.result(
    { executed: execute, sent: rows, leftOut: reasons(skipped), repeats: reasons(repeats) },
    rows,
    [
      ...skipped.map(
        ([reason, count]) =>
          `Leaves out ${counted(count, 'record')}: ${reason}.${reason === NO_ORIGIN ? ' Name it with --to.' : ''}`,
      ),
      ...repeats.map(
        ([reason, count]) =>
          `${again ? 'Includes' : 'Without --again, leaves out'} ${counted(count, 'record')}: ${reason}.`,
      ),
    ].join('\n'),
    execute
      ? `Sent ${total} back.`
      : sent.length === 0
        ? 'No record would be sent back.'
        : `${total} would be sent back.\n${PREVIEW}`,
  );
  if (failure !== undefined) output.fail(failure);
  else if (execute && skipped.some(([reason]) => reason !== SAME_ORIGINAL))
    output.fail('some dead letters were not sent back');
  if (!isCutShort) return;
  output.note(
    `Stopped before the end. ${again ? 'With --again, the same command sends these again too.' : 'The same command sends the rest.'}`,
  );
  session.reportInterruption();
}
