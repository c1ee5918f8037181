import { systemRandom, type Logger } from '../../../base/index.ts';
import { alterUsers, isKafkaError } from '../../../client/index.ts';
import type { ContentsTarget, InitialContents } from '../../../settings/index.ts';
import { ScramMechanism } from '../../../metadata/index.ts';
import { createMissingTopics, type ClusterAccess } from '../../target/index.ts';
import { withTargetOf } from './running-target.ts';

/** How long the contents of variables wait for the other nodes of a cluster. */
const CLUSTER_TIMEOUT_MS = 60_000;

/** Adds the initial contents to a running broker or cluster. Rejects with ContentsError for those of a file. */
export async function loadContents(running: ContentsTarget, contents: InitialContents, logger: Logger): Promise<void> {
  const { sources, topics, users, compatibility } = contents;
  if (compatibility !== undefined) await setCompatibility(running, compatibility);
  // Loaded later, because the code for records and schemas would slow the start of a container.
  if (sources.length > 0) await (await import('./fill.ts')).fillRunning(running, contents, logger);
  if (topics.length + users.length > 0)
    await withTargetOf(running, (target) => addFromVariables(target, contents, logger), CLUSTER_TIMEOUT_MS);
}

/** Asks the registry itself, because its client is loaded with the code for records and schemas. */
async function setCompatibility({ schemaRegistry }: ContentsTarget, compatibility: string): Promise<void> {
  const request = {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ compatibility }),
  };
  const response = await schemaRegistry?.(new Request('http://localhost/config', request));
  if (response?.ok === false) throw new Error(`the compatibility level was not set: ${await response.text()}`);
}

/** As in other container images, existing users keep their passwords, and the broker runs on after a failure. */
async function addFromVariables(
  target: ClusterAccess,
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
    const onWait = ({ message }: Error, name: string): void =>
      logger.info(
        `the topic ${name} of KAFKA_CREATE_TOPICS waits up to ${CLUSTER_TIMEOUT_MS / 1_000} s for more brokers: ${message}`,
      );
    await createMissingTopics(target, distinct, onRefused, isOfCluster ? CLUSTER_TIMEOUT_MS : 0, onWait);
  } catch (error) {
    if (!isKafkaError(error)) throw error;
    logger.error(`the topics and users of the variables were not all created: ${error.message}`);
  }
}
