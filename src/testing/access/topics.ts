import { createTopics as create, type NewTopic } from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { TopicToCreate } from '../api/index.ts';
import { checkSpelling, type PropertyTypes } from '../input/checks.ts';
import { propertiesOf } from '../input/properties.ts';
import { spreadMetadata } from './settling.ts';
import type { TestTarget } from './target.ts';

const PROPERTIES: PropertyTypes = { name: ['string'], partitions: ['number'], config: ['object'] };

/** Resolves when all available brokers know the topics. */
export async function createTopics(target: TestTarget, topics: readonly TopicToCreate[]): Promise<void> {
  const wanted = topics.map(newTopic);
  await target.ready();
  const problems = (await create(target.client, wanted)).flatMap(({ error }) => error?.message ?? []);
  if (problems.length > 0) throw new Error(problems.join('\n'));
}

/** Creates a topic unless it exists, or a client creates it at the same time. */
export async function ensureTopic(target: TestTarget, name: string): Promise<void> {
  if (target.image().topics.byName(name) === undefined) {
    const error = (await create(target.client, [{ name }]))[0]?.error;
    if (error !== undefined && error.code !== ErrorCode.TOPIC_ALREADY_EXISTS) throw error;
  }
  await spreadMetadata(target);
}

function newTopic(topic: TopicToCreate): NewTopic {
  const given = typeof topic === 'string' ? { name: topic } : topic;
  checkSpelling('a topic', given, PROPERTIES);
  const { name, partitions, config } = given;
  if ((name as string | undefined) === undefined) throw new Error('a topic has no name');
  return { name, partitions, configs: Object.fromEntries(propertiesOf(config)) };
}
