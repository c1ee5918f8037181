/** A flag, a cell or an edit of `cluster.as` can name a later release than the one for which the files were written. */
import type { Contents } from '../../contents-format/index.ts';
import { surroundingCell } from './test-brokers.ts';
import type { StartOptions } from '../../settings/index.ts';
import type { Logger } from '../../base/index.ts';
import { removedConfigNotes } from '../../config/index.ts';

/**
 * Takes the removed configs out of the topics, because a topic outlasts an upgrade, but a new one with them is refused. A cell names
 * all removed configs.
 * @param contents are changed
 */
export function applyUpgrade(
  { as, config = new Map(), cell = surroundingCell() }: StartOptions,
  contents: Contents[],
  logger: Logger,
): void {
  const topicNotes: string[] = [];
  for (const [at, each] of as === undefined ? [] : contents.entries()) {
    const topics = each.topics?.map((topic) => {
      if (typeof topic === 'string') return topic;
      const kept = Object.entries(topic.config ?? {}).filter(([name]) => {
        const [note] = removedConfigNotes([name], as);
        if (note !== undefined) topicNotes.push(`topic ${topic.name}: ${note}`);
        return note === undefined;
      });
      return { ...topic, config: Object.fromEntries(kept) };
    });
    if (topics !== undefined) contents[at] = { ...each, topics };
  }
  for (const note of topicNotes) logger.warn(note);
  for (const note of [...removedConfigNotes(config.keys(), as), ...topicNotes]) cell?.addNote(note);
}
