import { describeStreamsGroup, type Client } from '../../../client/index.ts';
import type { Session } from '../session.ts';

const SUFFIX =
  /-(changelog|repartition|subscription-(registration|response)-topic|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+-topic)$/;

/** Whether Kafka Streams would give a topic of this application this name. */
export const hasInternalName = (topic: string, applicationId: string): boolean =>
  topic.startsWith(`${applicationId}-`) && SUFFIX.test(topic);

export async function topicsOfTopology(
  client: Client,
  groupId: string,
): Promise<Record<'inputs' | 'internal', string[]>> {
  const subtopologies = (await describeStreamsGroup(client, groupId)).topology?.subtopologies ?? [];
  const inputs = subtopologies.flatMap(({ sourceTopics }) => sourceTopics);
  const internal = subtopologies
    .flatMap((each) => [...each.repartitionSourceTopics, ...each.stateChangelogTopics])
    .map(({ name }) => name);
  return { inputs, internal: internal.filter((name) => !inputs.includes(name)) };
}

/** The internal topics of a streams group that have such a name too. Reports the others. */
export async function deletableTopics(client: Client, groupId: string, session: Session): Promise<string[]> {
  const { internal } = await topicsOfTopology(client, groupId);
  for (const topic of internal.filter((name) => !hasInternalName(name, groupId)))
    session.print(
      `\nError: The internal topic '${topic}' is not inferred as internal and thus will not be deleted with the group '${groupId}'.`,
    );
  return internal.filter((name) => hasInternalName(name, groupId));
}
