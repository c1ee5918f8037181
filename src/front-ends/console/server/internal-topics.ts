/** The topics in which brokers and their services keep their state. The console reads them, and does not change their records. */
import type { Client, TopicDescription } from '../../../client/index.ts';
import { knownStateOf, statesOf, type TopicState } from '../../../schemas/readable-records/index.ts';
import { Refusal } from './refusal.ts';

/** For lists, which cannot read the records of each topic. */
export const isInternal = ({ name, isInternal }: Pick<TopicDescription, 'name' | 'isInternal'>): boolean =>
  isInternal || knownStateOf(name) !== undefined;

export const stateOf = async (client: Client, topic: string): Promise<TopicState> =>
  (await statesOf(client, [topic]))[0] ?? {};

/**
 * Resolves to the name. Rejects with a Refusal for an internal topic.
 * @param deletes whether the change can delete records, so that a topic which cannot be examined is refused too
 */
export async function unprotected(client: Client, topic: string, { deletes = false } = {}): Promise<string> {
  const { contents, doubt } = await stateOf(client, topic);
  if (contents === undefined && (doubt === undefined || !deletes)) return topic;
  const reason =
    contents === undefined
      ? `may have the state of a schema registry or of Kafka Connect (${doubt})`
      : `has ${contents}`;
  throw new Refusal('denied', `${topic} ${reason}, so the console does not change it. The commands of ottla can`);
}
