/** The topics in which brokers and their services keep their state. The console reads them, and does not change their records. */
import type { Client, TopicDescription } from '../../client/index.ts';
import { knownStateOf, statesOf, type TopicState } from '../../readable-records/index.ts';
import { Refusal } from './refusal.ts';

/** The configs by which a broker deletes records. */
const DELETING_CONFIG = /^(cleanup\.policy|(local\.|delete\.)?retention\.|remote\.)/;

export const isDeletingConfig = (config: string): boolean => DELETING_CONFIG.test(config);

/** For lists, which cannot read the records of each topic. */
export const isInternal = ({ name, isInternal }: Pick<TopicDescription, 'name' | 'isInternal'>): boolean =>
  isInternal || knownStateOf(name) !== undefined;

export const stateOf = async (client: Client, topic: string): Promise<TopicState> =>
  (await statesOf(client, [topic]))[0] ?? {};

/** Resolves to the name. Rejects with a Refusal for an internal topic. */
export async function unprotected(client: Client, topic: string): Promise<string> {
  const { contents } = await stateOf(client, topic);
  if (contents === undefined) return topic;
  throw new Refusal('denied', `${topic} has ${contents}, so the console does not change it. The commands of ottla can`);
}
