import { describeConfigs, type Client } from '../../client/index.ts';
import { subjectPath, type Part, type RegistryClient } from '../../services/serde/index.ts';

/** Whether the consumers of a topic expect a schema id in this part of a record. False if the registry does not tell. */
export async function needsSchema(
  client: Client,
  registry: RegistryClient,
  topic: string,
  part: Part,
): Promise<boolean> {
  try {
    await registry.request('GET', `${subjectPath(`${topic}-${part}`)}/versions`);
    const [described] = await describeConfigs(client, [{ type: 'topic', name: topic }]);
    // Such a topic takes JSON without an id on purpose, and refuses everything else.
    const checked = described?.configs.find(({ name }) => name === 'ottla.schema.content.validation');
    return checked?.value?.includes(part) !== true;
  } catch {
    return false;
  }
}
