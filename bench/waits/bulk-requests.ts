import { assert } from '../../src/base/index.ts';
import { AclOperation, AclPattern, AclPermission, AclResource, ConfigResourceType } from '../../src/metadata/index.ts';
import {
  AlterClientQuotas,
  AlterConfigs,
  CreateAcls,
  CreateTopics,
  DeleteTopics,
  DescribeConfigs,
} from '../../src/wire/messages/index.ts';
import type { WireClient } from '../../test/kit/wire-client.ts';
import { longestTurns, ONLY_KAFKA, type Watch } from './longest-turns.ts';
import type { Workload } from './workload.ts';

const NAMES = Array.from({ length: 4_000 }, (_, index) => `topic-${index}`);
const RESOURCES = NAMES.map((resourceName) => ({ resourceType: ConfigResourceType.topic, resourceName }));
const FLAGS = [
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:ANONYMOUS',
].flatMap((config) => ['--config', config]);
const timeoutMs = 60_000;

/** Each returns a result for each topic. */
const REQUESTS: Record<string, (wire: WireClient) => Promise<readonly { readonly errorCode: number }[]>> = {
  async CreateTopics(wire) {
    const topics = NAMES.map((name) => ({
      name,
      numPartitions: 1,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    }));
    return (await wire.request(CreateTopics, 7, { topics, timeoutMs })).topics;
  },
  async AlterConfigs(wire) {
    const resources = RESOURCES.map((each) => ({ ...each, configs: [{ name: 'retention.ms', value: '3600000' }] }));
    return (await wire.request(AlterConfigs, 2, { resources, validateOnly: false })).responses;
  },
  async DescribeConfigs(wire) {
    const resources = RESOURCES.map((each) => ({ ...each, configurationKeys: null }));
    return (await wire.request(DescribeConfigs, 4, { resources })).results;
  },
  async CreateAcls(wire) {
    const creations = NAMES.map((resourceName) => ({
      resourceType: AclResource.Topic,
      resourceName,
      resourcePatternType: AclPattern.literal,
      principal: 'User:alice',
      host: '*',
      operation: AclOperation.Read,
      permissionType: AclPermission.allow,
    }));
    return (await wire.request(CreateAcls, 3, { creations })).results;
  },
  async AlterClientQuotas(wire) {
    const ops = [{ key: 'producer_byte_rate', value: 1_000_000, remove: false }];
    const entries = NAMES.map((entityName) => ({ entity: [{ entityType: 'client-id', entityName }], ops }));
    return (await wire.request(AlterClientQuotas, 1, { entries, validateOnly: false })).entries;
  },
  async DeleteTopics(wire) {
    return (await wire.request(DeleteTopics, 5, { topicNames: NAMES, timeoutMs })).responses;
  },
};

async function sendAll(watch: Watch): Promise<void> {
  for (const [api, send] of Object.entries(REQUESTS))
    await watch(api, async (wire) => {
      const succeeded = (await send(wire)).filter(({ errorCode }) => errorCode === 0);
      assert(succeeded.length === NAMES.length, `${api} succeeds for all topics`);
    });
}

export const bulkRequests: Workload = {
  title: 'longest turn of a first request for 4,000 topics',
  rounds: 3,
  prepare: (checkout) => Promise.resolve({ measure: () => longestTurns(checkout, [...ONLY_KAFKA, ...FLAGS], sendAll) }),
};
