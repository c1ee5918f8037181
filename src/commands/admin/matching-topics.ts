/** `ottla topics delete --match` */
import { InvalidArgumentError } from 'commander';
import { deleteTopics, describeTopics } from '../../client/index.ts';
import { compileJavaPattern, type JavaPattern } from '../../regex/index.ts';
import { DEFAULT_SCHEMAS_TOPIC } from '../../serde/index.ts';
import { counted } from '../output/text.ts';
import { PREVIEW } from '../session/action.ts';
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
  // Brokers do not mark the registry's topic as internal, but it has the only copy of all schemas.
  const isKept = ({ name, isInternal }: (typeof matching)[number]): boolean =>
    isInternal || name === DEFAULT_SCHEMAS_TOPIC;
  const kept = matching.filter(isKept).map(({ name }) => name);
  if (kept.length > 0) output.note(`A pattern does not delete internal topics: ${kept.join(', ')}.`);
  const topics = matching
    .filter((each) => !isKept(each))
    .map(({ name, partitions }) => ({ name, partitions: partitions.length }));
  if (topics.length === 0) output.note('No topic matches. The regular expression must match the whole name.');
  if (!executes)
    return output.result(
      topics,
      topics,
      topics.length === 0 ? '' : `${counted(topics.length, 'topic')} would be deleted.\n${PREVIEW}`,
    );
  const results =
    topics.length === 0
      ? []
      : await deleteTopics(
          client,
          topics.map(({ name }) => name),
        );
  await output.changes(results, ({ name }) => `Deleted ${name}.`);
}
