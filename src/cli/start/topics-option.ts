import { InvalidArgumentError, Option } from 'commander';
import type { TopicFlag } from '../../settings/index.ts';

export const topicsOption = (): Option =>
  new Option('--topics <topic...>', 'topics to create, such as orders, or orders:3 for three partitions').argParser(
    (text, earlier: readonly TopicFlag[] = []) => [...earlier, ...parseTopics(text)],
  );

/** The packages for other languages pass a topic as JSON, because it can have configs. */
function parseTopics(text: string): TopicFlag[] {
  try {
    if (text.startsWith('{')) return [JSON.parse(text) as TopicFlag];
  } catch {
    // The pattern below refuses it.
  }
  return text.split(',').map((entry) => {
    const [, name, partitions] = /^([\w.-]+)(?::([1-9]\d{0,8}))?$/.exec(entry.trim()) ?? [];
    if (name === undefined) throw new InvalidArgumentError('Write a name, or name:partitions, such as orders:3.');
    return partitions === undefined ? { name } : { name, partitions: Number(partitions) };
  });
}
