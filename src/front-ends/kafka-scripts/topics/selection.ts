import { describeTopics, type Client, type TopicDescription } from '../../../client/index.ts';
import { fail } from '../failures.ts';
import type { TopicOptions } from './flags.ts';
import { includeList } from './topic-filter.ts';

/** The topic with this id, or else those that `--topic` matches. Sorted by name. */
export async function matchingTopics(client: Client, options: TopicOptions, id?: string): Promise<TopicDescription[]> {
  const matches = includeList(options.value('topic'));
  const hidesInternal = options.has('exclude-internal');
  return (await describeTopics(client)).filter(
    (topic) => (id === undefined ? matches(topic.name) : topic.id === id) && !(hidesInternal && topic.isInternal),
  );
}

/** Like `matchingTopics`, but fails without a match unless `--if-exists` is given. */
export async function existingTopics(client: Client, options: TopicOptions, id?: string): Promise<TopicDescription[]> {
  const topics = await matchingTopics(client, options, id);
  const wanted = id ?? options.value('topic') ?? '';
  if (topics.length > 0 || wanted === '' || options.has('if-exists')) return topics;
  fail(
    `${id === undefined ? 'Topic' : 'TopicId'} '${wanted}' does not exist as expected`,
    'java.lang.IllegalArgumentException',
  );
}
