import { ErrorCode, errorName } from '../../wire/index.ts';
import { CreateTopics } from '../../wire/messages/index.ts';
import type { TopicToCreate } from '../api/index.ts';
import { checkSpelling, type PropertyTypes } from '../input/checks.ts';
import { propertiesOf } from '../input/properties.ts';
import type { TestTarget } from './target.ts';

const TIMEOUT_MS = 30_000;

const PROPERTIES: PropertyTypes = { name: ['string'], partitions: ['number'], config: ['object'] };

export async function createTopics(broker: TestTarget, topics: readonly TopicToCreate[]): Promise<void> {
  const wanted = topics.map((topic) => {
    const given = typeof topic === 'string' ? { name: topic } : topic;
    checkSpelling('a topic', given, PROPERTIES);
    const { name, partitions = -1, config } = given;
    if ((name as string | undefined) === undefined) throw new Error('a topic has no name');
    const configs = [...propertiesOf(config)].map(([key, value]) => ({ name: key, value }));
    return { name, numPartitions: partitions, replicationFactor: -1, assignments: [], configs };
  });
  const answer = await broker.current.request(CreateTopics, { topics: wanted, timeoutMs: TIMEOUT_MS });
  const failed = answer.topics.filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed.length > 0)
    throw new Error(
      failed
        .map(({ name, errorCode, errorMessage }) => `topic ${name}: ${errorMessage ?? errorName(errorCode)}`)
        .join('\n'),
    );
}
