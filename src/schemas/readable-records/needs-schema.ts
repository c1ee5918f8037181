import { describeConfigs, describeTopics, offsetsAt, readRanges, type Client } from '../../client/index.ts';
import { DEFAULT_SCHEMAS_TOPIC, registeredSubject, type Part, type RegistryClient } from '../serde/index.ts';

/** Limits the time that a command spends on the topic of a registry. */
const MAX_READ_OFFSETS = 200_000;

/** Whether the consumers of a topic expect a schema id in this part of a record. False if nothing tells. */
export async function needsSchema(
  client: Client,
  registry: RegistryClient,
  topic: string,
  part: Part,
): Promise<boolean> {
  const subject = `${topic}-${part}`;
  try {
    const hasSubject = await registeredSubject(registry, subject).then(Boolean, () => isStored(client, subject));
    if (!hasSubject) return false;
    const [described] = await describeConfigs(client, [{ type: 'topic', name: topic }]);
    // Such a topic takes JSON without an id on purpose, and refuses everything else.
    const checked = described?.configs.find(({ name }) => name === 'ottla.schema.content.validation');
    return checked?.value?.includes(part) !== true;
  } catch {
    return false;
  }
}

/** Looks in the topic of a registry that cannot be asked, such as one on another port. Its records are those of Confluent's registry. */
async function isStored(client: Client, subject: string): Promise<boolean> {
  const place = { topic: DEFAULT_SCHEMAS_TOPIC, partition: 0 };
  const [stored] = await describeTopics(client, [place.topic]);
  if (stored?.error !== undefined) return false;
  const [[start = 0], [end = 0]] = [
    await offsetsAt(client, [place], 'earliest', undefined),
    await offsetsAt(client, [place], 'latest', undefined),
  ];
  const named = Buffer.from(`"subject":${JSON.stringify(subject)}`);
  const versions = new Set<number>();
  for await (const records of readRanges(
    client,
    [{ ...place, offset: Math.max(start, end - MAX_READ_OFFSETS), end }],
    {},
  ))
    for (const { key, value } of records) {
      if (key?.includes(named) !== true) continue;
      const { keytype, version } = JSON.parse(key.toString()) as { keytype: string; version: number };
      const { deleted = false, version: last = 0 } = JSON.parse(value?.toString() ?? '{"deleted":true}') as {
        deleted?: boolean;
        version?: number;
      };
      if (keytype === 'DELETE_SUBJECT') for (const each of versions) if (each <= last) versions.delete(each);
      if (keytype !== 'SCHEMA') continue;
      if (deleted) versions.delete(version);
      else versions.add(version);
    }
  return versions.size > 0;
}
