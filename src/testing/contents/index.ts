/** The command loads this file as a bundle of its own, without the rest of the test kit. */
import { systemClock, systemRandom, type Logger } from '../../base/index.ts';
import { alterUsers, brokerTransport, isKafkaError } from '../../client/index.ts';
import type { ContentsTarget, InitialContents } from '../../launch/index.ts';
import { ScramMechanism } from '../../metadata/index.ts';
import { helperClient, type TestTarget } from '../access/target.ts';
import { createMissingTopics } from '../access/topics.ts';
import { readContents } from './contents-input.ts';
import { fill } from './fill.ts';

/** How long the contents of variables wait for the other nodes of a cluster. */
const CLUSTER_TIMEOUT_MS = 60_000;

/** Adds the initial contents to a running broker or cluster. Rejects with ContentsError for those of a file. */
export async function loadContents(running: ContentsTarget, contents: InitialContents, logger: Logger): Promise<void> {
  const { access, schemaRegistry } = running;
  const transport = 'local' in access ? brokerTransport(access) : access;
  const target: TestTarget = {
    client: helperClient(transport, contents.isOfCluster ? CLUSTER_TIMEOUT_MS : undefined),
    schemaRegistry,
    clock: systemClock,
    brokers: () => [],
    image: () => running.image(),
    ready: async () => {},
  };
  try {
    await fill(target, contents.files.map(readContents));
    await addFromVariables(target, contents, logger);
  } finally {
    target.client.close();
  }
}

/** As in other container images, existing users keep their passwords, and the broker runs on after a failure. */
async function addFromVariables(
  target: TestTarget,
  { topics, users, isOfCluster }: InitialContents,
  logger: Logger,
): Promise<void> {
  const { scramCredentials } = target.image();
  const missing = users.filter(({ user, mechanism }) => !scramCredentials.of(user).has(ScramMechanism[mechanism]));
  try {
    // A request may change a user only once.
    for (const change of missing)
      for (const { user, error } of await alterUsers(target.client, [change], systemRandom))
        if (error !== undefined) logger.error(`the user ${user} was not created: ${error.message}`);
    const distinct = [...new Map(topics.map((topic) => [topic.name, topic])).values()];
    const onRefused = ({ message }: Error, name: string): void =>
      logger.error(`the topic ${name} of KAFKA_CREATE_TOPICS was not created: ${message}`);
    await createMissingTopics(target, distinct, onRefused, isOfCluster ? CLUSTER_TIMEOUT_MS : 0);
  } catch (error) {
    if (!isKafkaError(error)) throw error;
    logger.error(`the topics and users of the variables were not all created: ${error.message}`);
  }
}
