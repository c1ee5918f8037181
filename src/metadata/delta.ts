import { AclsDelta } from './acls.ts';
import { BrokersDelta } from './brokers.ts';
import { ClientQuotasDelta } from './client-quotas.ts';
import { ConfigResourceType, ConfigsDelta } from './configs.ts';
import { DelegationTokensDelta } from './delegation-tokens.ts';
import { FeaturesDelta } from './features.ts';
import { emptyImage, type MetadataImage, type MetadataPosition } from './image.ts';
import { withUninterpretedRecord, type UninterpretedRecords } from './uninterpreted-records.ts';
import type { ProducerIds } from './producer-ids.ts';
import type { MetadataRecord } from './record.ts';
import { ScramCredentialsDelta } from './scram-credentials.ts';
import { recordsOfImage } from './snapshot-records.ts';
import { Topics, TopicsDelta } from './topics.ts';

/**
 * The changes from one image to the next. Applies records, builds the new image, and lists the changes of each part, so
 * that metadata listeners need not compare images.
 */
export class MetadataDelta {
  readonly before: MetadataImage;
  readonly topics: TopicsDelta;
  readonly brokers: BrokersDelta;
  readonly configs: ConfigsDelta;
  readonly clientQuotas: ClientQuotasDelta;
  readonly scramCredentials: ScramCredentialsDelta;
  readonly acls: AclsDelta;
  readonly delegationTokens: DelegationTokensDelta;
  readonly features: FeaturesDelta;
  #producerIds: ProducerIds;
  #others: UninterpretedRecords;

  constructor(before: MetadataImage) {
    this.before = before;
    this.topics = new TopicsDelta(before.topics);
    this.brokers = new BrokersDelta(before.brokers);
    this.configs = new ConfigsDelta(before.configs);
    this.clientQuotas = new ClientQuotasDelta(before.clientQuotas);
    this.scramCredentials = new ScramCredentialsDelta(before.scramCredentials);
    this.acls = new AclsDelta(before.acls);
    this.delegationTokens = new DelegationTokensDelta(before.delegationTokens);
    this.features = new FeaturesDelta(before.features);
    this.#producerIds = before.producerIds;
    this.#others = before.others;
  }

  /** A delta from the empty image to `image`, for a new listener. */
  static ofEverything(image: MetadataImage): MetadataDelta {
    const delta = new MetadataDelta(emptyImage(image.clusterId));
    for (const record of recordsOfImage({ ...image, topics: Topics.EMPTY })) delta.add(record);
    for (const topic of image.topics) delta.topics.createWhole(topic);
    return delta;
  }

  /** Throws InvariantError for a record that contradicts earlier ones, e.g. a partition of an unknown topic. */
  add(record: MetadataRecord): void {
    switch (record.type) {
      case 'TopicRecord':
        return this.topics.create(record.value);
      case 'RemoveTopicRecord': {
        const name = this.topics.remove(record.value.topicId);
        if (name !== undefined) this.configs.removeResource(ConfigResourceType.topic, name);
        return;
      }
      case 'PartitionRecord':
        return this.topics.setPartition(record.value);
      case 'PartitionChangeRecord':
        return this.topics.changePartition(record.value);
      case 'ClearElrRecord':
        return this.topics.clearEligibleLeaderReplicas(record.value.topicName);
      case 'ConfigRecord': {
        const { resourceType, resourceName, name, value } = record.value;
        return this.configs.set(resourceType, resourceName, name, value);
      }
      case 'RegisterBrokerRecord':
        return this.brokers.register(record.value);
      case 'UnregisterBrokerRecord':
        return this.brokers.unregister(record.value.brokerId);
      case 'BrokerRegistrationChangeRecord':
        return this.brokers.change(record.value);
      case 'FenceBrokerRecord':
        return this.brokers.setFenced(record.value.id, record.value.epoch, true);
      case 'UnfenceBrokerRecord':
        return this.brokers.setFenced(record.value.id, record.value.epoch, false);
      case 'ClientQuotaRecord':
        return this.clientQuotas.set(record.value);
      case 'UserScramCredentialRecord':
        return this.scramCredentials.set(record.value);
      case 'RemoveUserScramCredentialRecord':
        return this.scramCredentials.remove(record.value);
      case 'AccessControlEntryRecord':
        return this.acls.set(record.value);
      case 'RemoveAccessControlEntryRecord':
        return this.acls.remove(record.value.id);
      case 'FeatureLevelRecord':
        return this.features.set(record.value.name, record.value.featureLevel);
      case 'ProducerIdsRecord': {
        const { brokerId, brokerEpoch, nextProducerId } = record.value;
        this.#producerIds = { next: nextProducerId, brokerId, brokerEpoch };
        return;
      }
      case 'DelegationTokenRecord':
        return this.delegationTokens.set(record.value);
      case 'RemoveDelegationTokenRecord':
        return this.delegationTokens.remove(record.value.tokenId);
      case 'NoOpRecord':
        return;
      default:
        this.#others = withUninterpretedRecord(this.#others, record);
    }
  }

  /** The image after all records added so far. `position` is the position of the last one. */
  apply(position: MetadataPosition): MetadataImage {
    return {
      clusterId: this.before.clusterId,
      position,
      topics: this.topics.apply(),
      brokers: this.brokers.apply(),
      configs: this.configs.apply(),
      clientQuotas: this.clientQuotas.apply(),
      scramCredentials: this.scramCredentials.apply(),
      acls: this.acls.apply(),
      delegationTokens: this.delegationTokens.apply(),
      features: this.features.apply(),
      producerIds: this.#producerIds,
      others: this.#others,
    };
  }
}

/**
 * Receives each change in order, with the new image. Must not throw. If it returns a promise, the next change follows when all
 * promises have resolved.
 */
export type MetadataListener = (delta: MetadataDelta, image: MetadataImage) => Promise<void> | undefined | void;
