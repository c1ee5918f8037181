/** `ottla groups skip` */
import { Option, type Command } from 'commander';
import { partitionName } from '../../client/index.ts';
import { planSkip, type SkipPreview } from '../../admin/index.ts';
import { contentOf, Schemas, selection } from '../../schemas/readable-records/index.ts';
import type { Define } from '../session/action.ts';
import { wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

interface SkipOptions {
  readonly topic?: string;
  readonly partition?: number;
  readonly offset?: number;
  readonly first?: number;
  readonly copyTo?: string;
  readonly copy: boolean;
  readonly execute?: boolean;
}

/** The start of the record's key and value that the preview shows, bytes. */
const SHOWN_BYTES = 200;

export function addSkip(groups: Command, define: Define): void {
  const anyOffset = wholeNumber(0, Number.MAX_SAFE_INTEGER);
  define(groups.command('skip <group>'), skip)
    .description('preview or move a group without members past a record that it fails on')
    .option('-t, --topic <topic>', 'needed if several topics have unread records')
    .option('-p, --partition <number>', 'needed if several partitions have unread records', wholeNumber(0))
    .option('-o, --offset <number>', 'the offset of the record that fails (default: the first unread one)', anyOffset)
    .option(
      '--first <offset>',
      'the offset at which the group began to read, if it has no commit in the partition',
      anyOffset,
    )
    .addOption(
      new Option('--copy-to <topic>', 'copy the skipped records to this topic (default: TOPIC.DLT)').conflicts('copy'),
    )
    .option('--no-copy', 'make no copy')
    .option('--execute', 'copy the records, and commit the offset');
}

/** The flags for what the plan could not find out. */
function adviceFor({ waiting, place, first }: SkipPreview): string {
  if (place !== undefined) return first === undefined ? '\nUse --first.' : '';
  const places = waiting.map((each) => `${partitionName(each)} (${each.records})`);
  return places.length === 0 ? '' : `\nUse --topic and --partition. Records wait in ${places.join(', ')}.`;
}

async function skip(
  session: Session,
  group: string,
  { copy, copyTo = '', execute = false, ...request }: SkipOptions,
): Promise<void> {
  const { shown, record, run } = await planSkip(await session.client(), {
    ...request,
    group,
    copyTo: copy ? copyTo : undefined,
  });
  const { first, effects, obstacle } = shown;
  if (record === undefined || (execute && obstacle !== undefined)) throw new Error(`${obstacle}${adviceFor(shown)}`);
  if (obstacle !== undefined) session.output.note(obstacle);
  const { topic, partition, offset } = record;
  // A record that cannot be decoded is often the one that fails.
  const schemas = new Schemas(
    () => session.registry(),
    ({ message }) => session.output.note(message),
  );
  const [decoded] = await selection({}, schemas)([record]);
  const [key, value] = [contentOf(record.key, decoded?.decodedKey), contentOf(record.value, decoded?.decodedValue)].map(
    (bytes) => bytes?.toString('utf8', 0, SHOWN_BYTES) ?? null,
  );
  // With its offset, a repeated command skips no second record.
  const flags = `--topic ${topic} --partition ${partition} --offset ${offset} --execute`;
  await session.output.result(
    { group, executed: execute, topic, partition, first, offset, effects },
    [{ topic, partition, offset, key, value }],
    execute ? await run() : `${effects.join('\n')}\n\nThis is a preview. To skip this record, add: ${flags}`,
  );
}
