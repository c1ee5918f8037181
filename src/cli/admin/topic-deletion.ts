/** `ottla topics delete` */
import { InvalidArgumentError } from 'commander';
import {
  deleteTopics,
  describeTopics,
  isMissingTopic,
  type Client,
  type TopicDescription,
} from '../../client/index.ts';
import { storedRecords, storedText, storedTotal, type RecordCount } from '../../admin/index.ts';
import { statesOf } from '../../schemas/readable-records/index.ts';
import { compileJavaPattern, type JavaPattern } from '../../adapters/regex/index.ts';
import { counted } from '../output/text.ts';
import { EXIT_PREVIEWED, PREVIEW } from '../session/action.ts';
import type { Session } from '../session/session.ts';

export function topicPattern(text: string): JavaPattern {
  const pattern = compileJavaPattern(text);
  if (typeof pattern !== 'string') return pattern;
  throw new InvalidArgumentError(`Expected a regular expression such as 'test-.*': ${pattern}`);
}

export async function deleteMatching(session: Session, pattern: JavaPattern, executes: boolean): Promise<void> {
  const { output } = session;
  const client = await session.client();
  const matching = (await describeTopics(client)).filter(({ name }) => pattern.matches(name));
  // Brokers do not mark the topics of a schema registry and of Kafka Connect as internal, but they have the only copy of their state.
  const states = await statesOf(
    client,
    matching.map(({ name }) => name),
  );
  const isKept = ({ isInternal }: (typeof matching)[number], at: number): boolean =>
    isInternal || states[at]?.contents !== undefined;
  const kept = matching.filter(isKept).map(({ name }) => name);
  if (kept.length > 0) output.note(`A pattern does not delete internal topics: ${kept.join(', ')}.`);
  for (const [at, { name }] of matching.entries())
    if (states[at]?.doubt !== undefined)
      output.fail(
        `${name} may have the state of a schema registry or of Kafka Connect (${states[at].doubt}): delete it by its name`,
      );
  const topics = matching.filter((each, at) => !isKept(each, at) && states[at]?.doubt === undefined);
  if (topics.length === 0) output.note('No topic matches. The regular expression must match the whole name.');
  if (executes)
    return deleteCounted(
      session,
      topics.map(({ name }) => name),
      topics,
      { ifExists: false, execute: true },
    );
  const totalOf = await recordsOf(client, topics);
  const rows = topics.map(({ name, partitions }) => ({ name, partitions: partitions.length, deleted: totalOf(name) }));
  await output.result(
    rows,
    rows.map(({ deleted, ...row }) => ({ ...row, records: storedText(deleted) })),
    topics.length === 0 ? '' : `${counted(topics.length, 'topic')} would be deleted.\n${PREVIEW}`,
  );
}

async function recordsOf(
  client: Client,
  topics: readonly TopicDescription[],
): Promise<(name: string) => RecordCount | undefined> {
  const stored = Map.groupBy(
    await storedRecords(
      client,
      topics.flatMap(({ partitions }) => partitions),
    ),
    ({ topic }) => topic,
  );
  return (name) => (stored.has(name) ? storedTotal(stored.get(name) ?? []) : undefined);
}

/** Shows the rows instead of the change, unless each is known to delete no record. Returns whether it did. */
export async function previewsLoss(
  session: Session,
  rows: readonly { readonly deleted: RecordCount | undefined }[],
): Promise<boolean> {
  if (rows.every(({ deleted }) => deleted !== undefined && deleted.records + deleted.aborted === 0)) return false;
  session.terminal.exitCode = EXIT_PREVIEWED;
  await session.output.result(
    rows,
    rows.map(({ deleted, ...row }) => ({ ...row, 'would delete': storedText(deleted) })),
    `Nothing was changed. ${PREVIEW}`,
  );
  return true;
}

/** Deletes the topics as they were seen, and says how many records they had. */
export async function deleteCounted(
  session: Session,
  names: readonly string[],
  seen: readonly TopicDescription[],
  { ifExists, execute }: { readonly ifExists: boolean; readonly execute: boolean },
): Promise<void> {
  const client = await session.client();
  const totalOf = await recordsOf(client, seen);
  const isMissing = (name: string): boolean =>
    seen.some((each) => each.name === name && isMissingTopic(each.error?.code));
  const rows = names.filter((name) => !isMissing(name)).map((name) => ({ name, deleted: totalOf(name) }));
  if (!execute && (await previewsLoss(session, rows))) return;
  const results = names.length === 0 ? [] : await deleteTopics(client, names, seen);
  await session.output.changes(
    results
      .filter(({ error }) => !ifExists || !isMissingTopic(error?.code))
      .map((each) => ({ ...each, deleted: totalOf(each.name) })),
    ({ name, deleted }) => `Deleted ${name} with ${storedText(deleted)}.`,
  );
}
