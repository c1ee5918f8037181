/** The flags of `ottla consume` that it shares with the search of the console. */
import { InvalidArgumentError } from 'commander';
import { messageOf } from '../../base/index.ts';
import { allSucceeded, describeTopics } from '../../client/index.ts';
import { partitionsOfKeys } from '../../schemas/readable-records/index.ts';
import { UsageError } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';
import type { ConsumeOptions } from './reading.ts';

/** Makes the errors of a parser those of a flag. */
export const asFlag =
  <T>(parse: (text: string) => T) =>
  (text: string): T => {
    try {
      return parse(text);
    } catch (error) {
      throw new InvalidArgumentError(messageOf(error));
    }
  };

/** Prints the hints about the filter, and turns --key-partition into partitions. Throws UsageError. */
export async function withFilter(
  session: Session,
  topics: readonly string[],
  options: ConsumeOptions,
): Promise<ConsumeOptions> {
  const { filter, key = filter?.keys, keyPartition: hash } = options;
  for (const hint of filter?.hints ?? []) session.output.note(hint);
  if (hash === undefined) return options;
  if (key === undefined)
    throw new UsageError('--key-partition needs --key, or a filter with an exact key such as key == 42');
  if (topics.length > 1) throw new UsageError('--key-partition needs a single topic');
  const client = await session.client();
  const all = allSucceeded(await describeTopics(client, topics)).flatMap((each) => each.partitions);
  const { partitions, note } = await partitionsOfKeys(client, all, key, hash);
  session.output.note(note);
  return partitions === undefined ? options : { ...options, partition: partitions };
}
