import { deepEqual, equal, ok, rejects } from 'node:assert/strict';
import { systemRandom } from '../../src/base/index.ts';
import {
  allSucceeded,
  alterConfigs,
  alterQuotas,
  alterUsers,
  commitOffsets,
  committedOffsets,
  createAcls,
  createPartitions,
  createTopics,
  deleteAcls,
  deleteGroups,
  deleteOffsets,
  deleteRecords,
  deleteTopics,
  describeAcls,
  describeCluster,
  describeConfigs,
  describeLogDirs,
  describeQuorum,
  describeQuotas,
  describeTopics,
  describeUsers,
  listGroups,
  listOffsets,
  partitionsOf,
  Producer,
  type Outcome,
} from '../../src/client/index.ts';
import { groupLags, groupToReset, planOffsetReset, type ResetStrategy } from '../../src/admin/index.ts';
import { AclOperation, AclPattern, AclPermission, AclResource } from '../../src/metadata/index.ts';
import { ErrorCode, errorName } from '../../src/wire/index.ts';
import { eventually, numbers, sortedValues, type Check } from './stage.ts';

const errors = (results: readonly Outcome[]): string => results.map(({ error }) => errorName(error?.code ?? 0)).join();
const offsets = (results: readonly { readonly offset: number }[]): number[] => results.map(({ offset }) => offset);

export const adminChecks: readonly Check[] = [
  [
    'a change of topics is visible at once, and each topic has its own result',
    async ({ client, name, disturb }) => {
      equal(errors(await createTopics(client, [{ name }], { validateOnly: true })), 'NONE');
      equal(
        errors(await createTopics(client, [{ name, partitions: 2 }, { name: 'a b' }])),
        'NONE,INVALID_TOPIC_EXCEPTION',
      );
      equal(errors(await createPartitions(client, [{ name, count: 4 }])), 'NONE');
      await disturb();
      equal(errors(await createTopics(client, [{ name }])), 'TOPIC_ALREADY_EXISTS');
      deepEqual(
        (await partitionsOf(client, [name])).map(({ partition }) => partition),
        [0, 1, 2, 3],
      );
      equal(errors(await deleteTopics(client, [name, 'missing'])), 'NONE,UNKNOWN_TOPIC_OR_PARTITION');
      ok((await describeTopics(client)).every((topic) => topic.name !== name));
    },
  ],
  [
    'configs of topics and brokers are changed and described in one call',
    async (stage) => {
      const { client } = stage;
      const topic = { type: 'topic', name: await stage.createTopic() } as const;
      const brokers = (await client.metadata([])).brokers.map(
        ({ nodeId }) => ({ type: 'broker', name: `${nodeId}` }) as const,
      );
      const described = allSucceeded(await describeConfigs(client, [topic, ...brokers]));
      deepEqual(
        described.map(({ configs }) => configs.find(({ name }) => name === 'node.id')?.value),
        [undefined, ...brokers.map(({ name }) => name)],
      );
      await stage.disturb();
      const append = (value: string) =>
        alterConfigs(client, [{ ...topic, changes: [{ operation: 'append', name: 'cleanup.policy', value }] }]);
      equal(errors(await append('never')), 'INVALID_CONFIG');
      equal(errors(await append('compact')), 'NONE');
      await eventually(async () => {
        const [after] = await describeConfigs(client, [topic]);
        equal(after?.configs.find(({ name }) => name === 'cleanup.policy')?.value, 'delete,compact');
      });
    },
  ],
  [
    'offsets are listed and records deleted at all leaders; a missing partition fails alone',
    async (stage) => {
      const { client } = stage;
      const topic = await stage.createTopic();
      await new Producer(client).send(stage.numbered(30));
      await stage.disturb();
      const partitions = [2, 7, 0, 1, 0].map((partition) => ({ topic, partition }));
      const ends = await listOffsets(client, partitions, 'latest');
      deepEqual(offsets(ends), [10, -1, 10, 10, 10]);
      equal(ends[1]?.error?.detail, 'partition 7 does not exist: the topic has partitions 0 to 2');
      const all = await partitionsOf(client, [topic]);
      deepEqual(offsets(await listOffsets(client, all, 28)), [-1, 9, 9]);
      deepEqual(
        offsets(
          await deleteRecords(
            client,
            all.map((each) => ({ ...each, offset: 4 })),
          ),
        ),
        [4, 4, 4],
      );
      deepEqual(sortedValues(await stage.readAll()), numbers(18, 12));
      await rejects(stage.readAll({ offsetReset: 'none' }), { code: ErrorCode.OFFSET_OUT_OF_RANGE });
    },
  ],
  [
    'groups are listed, measured and deleted at all coordinators',
    async (stage) => {
      const { client, name } = stage;
      const partitions = await partitionsOf(client, [await stage.createTopic()]);
      await new Producer(client).send(stage.numbered(600));
      const groups = ['a', 'b', 'c'].map((letter) => `${name}-${letter}`);
      for (const [offset, group] of groups.entries())
        allSucceeded(
          await commitOffsets(
            client,
            group,
            partitions.map((each) => ({ ...each, offset })),
          ),
        );
      await stage.disturb();
      const lags = await groupLags(client, [...groups, 'missing']);
      deepEqual(
        lags.map(({ total }) => total.lag),
        [600, 597, 594, undefined],
      );
      equal(errors(lags), 'NONE,NONE,NONE,GROUP_ID_NOT_FOUND');
      deepEqual(
        (await listGroups(client)).map(({ groupId }) => groupId).filter((id) => groups.includes(id)),
        groups,
      );
      allSucceeded(await deleteOffsets(client, `${name}-a`, partitions.slice(1)));
      deepEqual(
        (await committedOffsets(client, groups)).map((each) => each.offsets.length),
        [1, 3, 3],
      );
      equal(errors(await deleteGroups(client, ['missing', ...groups])), 'GROUP_ID_NOT_FOUND,NONE,NONE,NONE');
    },
  ],
  [
    'a reset plan stays within the log and changes nothing',
    async (stage) => {
      const { client, name } = stage;
      const all = await partitionsOf(client, [await stage.createTopic()]);
      await new Producer(client).send(stage.numbered(30));
      await commitOffsets(
        client,
        name,
        [2, 8].map((offset, partition) => ({ topic: name, partition, offset })),
      );
      await stage.disturb();
      const plan = async (strategy: ResetStrategy, scope?: typeof all) =>
        offsets(await planOffsetReset(client, await groupToReset(client, name), strategy, scope));
      deepEqual(await plan({ to: 'earliest' }), [0, 0]);
      deepEqual(await plan({ to: 'latest' }, all), [10, 10, 10]);
      deepEqual(await plan({ to: 'offset', offset: 99 }), [10, 10]);
      deepEqual(await plan({ to: 'shift', by: -3 }), [0, 5]);
      deepEqual(await plan({ to: 'time', timestampMs: 28 }, all), [10, 9, 9]);
      deepEqual(await plan({ to: 'offsets', offsets: [{ topic: name, partition: 2, offset: 7 }] }), [7]);
      deepEqual(await plan({ to: 'current' }, all), [2, 8, 10]);
      await rejects(plan({ to: 'shift', by: 1 }, all), /-2: the group has no committed offset/);
    },
  ],
  [
    'ACLs, users and quotas are created, described and deleted',
    async ({ client, name, disturb }) => {
      const acl = {
        resourceType: AclResource.Topic,
        resourceName: name,
        patternType: AclPattern.prefixed,
        principal: `User:${name}`,
        host: '*',
        operation: AclOperation.Read,
        permissionType: AclPermission.allow,
      };
      const credential = { user: name, mechanism: 'SCRAM-SHA-512' } as const;
      const quota = { entity: { user: name, 'client-id': null }, values: { producer_byte_rate: 1_000 } };
      const described = async () => [
        await describeAcls(client, { principal: acl.principal }),
        (await describeUsers(client, [name]))[0]?.credentials,
        await describeQuotas(client, { user: name }),
      ];
      allSucceeded(await createAcls(client, [acl]));
      allSucceeded(await alterUsers(client, [{ ...credential, password: 'secret' }], systemRandom));
      allSucceeded(await alterQuotas(client, [quota]));
      await disturb();
      await eventually(async () =>
        deepEqual(await described(), [[acl], [{ mechanism: 'SCRAM-SHA-512', iterations: 4096 }], [quota]]),
      );
      deepEqual(await deleteAcls(client, [acl]), [{ ...acl, error: undefined }]);
      allSucceeded(await alterUsers(client, [{ ...credential, password: null }], systemRandom));
      allSucceeded(await alterQuotas(client, [{ ...quota, values: { producer_byte_rate: null } }]));
      await eventually(async () => deepEqual(await described(), [[], [], []]));
    },
  ],
  [
    'the cluster, its quorum and its log directories are described',
    async (stage) => {
      const { client } = stage;
      const partitions = await partitionsOf(client, [await stage.createTopic()]);
      await new Producer(client).send(stage.numbered(3));
      await stage.disturb();
      const directories = await describeLogDirs(client, partitions);
      await eventually(async () => {
        const active = (await describeCluster(client)).brokers.filter(({ isFenced }) => !isFenced);
        deepEqual(
          directories.map(({ nodeId, replicas }) => [nodeId, replicas.length]),
          active.map(({ nodeId }) => [nodeId, 3]),
        );
      });
      const { leaderId, currentVoters } = await describeQuorum(client);
      deepEqual(
        currentVoters.map(({ replicaId }) => replicaId),
        [leaderId],
      );
    },
  ],
];
