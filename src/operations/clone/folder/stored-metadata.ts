import type { FileSystem } from '../../../base/index.ts';
import { ConfigResourceType, type MetadataRecord } from '../../../metadata/index.ts';
import { readCopy, recordsOfImage } from '../../../metadata/rebuild/index.ts';
import type { NodeFolder } from '../../../remote/new-cluster/index.ts';
import { SCHEMAS_TOPIC } from '../../../schemas/registry/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../../replication/index.ts';
import { isInternalTopic } from '../../../server/index.ts';

/** Empty if the folder has no metadata. Throws FileError and MetadataLogError. */
export function storedMetadata(fs: FileSystem, { nodeId, folder }: NodeFolder, clusterId: string): MetadataRecord[] {
  const copy = readCopy({ fs, path: folder }, nodeId, clusterId);
  return copy === undefined ? [] : [...recordsOfImage(copy.image)];
}

/** A broker creates these topics without a write of a user. */
const isCreatedByBroker = (topic: string): boolean =>
  isInternalTopic(topic) || topic === SCHEMAS_TOPIC || topic === REMOTE_METADATA_TOPIC;

/** Tells whether a broker has created a topic by itself. @param written the topics that the clone has written */
function addedByBroker(written: readonly string[]): (topic: string) => boolean {
  const names = new Set(written);
  return (topic) => isCreatedByBroker(topic) && !names.has(topic);
}

/** A sorted line for each thing that users can change in the metadata. Leaders and epochs change with every start. */
export function metadataLines(
  records: readonly MetadataRecord[],
  written: readonly string[],
  isIgnored?: (topic: string) => boolean,
): string[] {
  const isAdded = addedByBroker(written);
  const isLeftOut = (topic: string): boolean => isAdded(topic) || isIgnored?.(topic) === true;
  const names = new Map(
    records.flatMap(({ type, value }) => (type === 'TopicRecord' ? [[value.topicId, value.name]] : [])),
  );
  const lineOf = ({ type, value }: MetadataRecord): string | undefined => {
    if (type === 'PartitionRecord') {
      const topic = names.get(value.topicId) ?? '';
      return isLeftOut(topic)
        ? undefined
        : `partition ${topic}-${value.partitionId} on the brokers ${value.replicas.join()}`;
    }
    if (type === 'ConfigRecord') {
      const { resourceType, resourceName, name } = value;
      if (resourceType !== ConfigResourceType.topic)
        return `config ${name}=${value.value} of ${resourceName || 'the cluster'}`;
      return isLeftOut(resourceName) ? undefined : `config ${name}=${value.value} of topic ${resourceName}`;
    }
    if (type === 'AccessControlEntryRecord') {
      const { principal, host, resourceName, resourceType, patternType, operation, permissionType } = value;
      return `ACL of ${principal} at ${host} for ${resourceName} (${[resourceType, patternType, operation, permissionType].join()})`;
    }
    if (type === 'ClientQuotaRecord') {
      const entity = value.entity.map(({ entityType, entityName }) => `${entityType} ${entityName ?? '(default)'}`);
      return `quota ${value.key}=${value.value} of ${entity.sort().join(' and ')}`;
    }
    if (type === 'UserScramCredentialRecord') return `user ${value.name}`;
    return type === 'DelegationTokenRecord' ? `token ${value.tokenId}` : undefined;
  };
  return records.flatMap((record) => lineOf(record) ?? []).sort();
}

/** Also covers the ids of the topics, because a topic that was deleted and created again can have the same lines. */
export function metadataDigest(records: readonly MetadataRecord[], written: readonly string[]): string {
  const isAdded = addedByBroker(written);
  const ids = records.flatMap(({ type, value }) =>
    type === 'TopicRecord' && !isAdded(value.name) ? value.topicId : [],
  );
  const lines = [...ids.sort(), ...metadataLines(records, written)];
  return process.getBuiltinModule('node:crypto').createHash('sha256').update(lines.join('\n')).digest('base64url');
}
