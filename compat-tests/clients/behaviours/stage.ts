import kafkajs, { type Admin } from 'kafkajs';
import { until, untilPartitions, type AdminConnection } from '../../support/topics.ts';
import type { Client, Verbs } from './client.ts';
import type { Wording } from './wording.ts';

/** The environment of a behaviour: unique names, and topics created by the suite instead of the tested client. */
export interface Stage {
  /** How the client names Kafka's errors, if that is checked. */
  readonly wording: Wording | undefined;
  /** Returns a unique name for a topic or group. */
  name(label: string): string;
  /** Creates a topic and returns its name. */
  topic(partitions?: number, configs?: Readonly<Record<string, string>>): Promise<string>;
}

/** @param waits whether to wait until a new topic can be used, which Apache Kafka needs */
export function stageFor(client: Client, connection: AdminConnection, waits: boolean): Stage {
  let named = 0;
  const name = (label: string): string => `${client.name}-${label}-${named++}`;
  return {
    name,
    wording: client.wording,
    async topic(partitions = 1, configs = {}) {
      const topic = name('topic');
      const configEntries = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
      await connection.admin.createTopics({
        waitForLeaders: false,
        topics: [{ topic, numPartitions: partitions, configEntries }],
      });
      if (waits) await untilPartitions(connection, topic, partitions);
      return topic;
    },
  };
}

/**
 * Makes the verbs that change topics and users wait until the broker has applied the change. Apache Kafka's controller responds before that. Ottla
 * needs no such wait.
 */
export function withWaits(verbs: Partial<Verbs>, connection: AdminConnection): Partial<Verbs> {
  const { createTopic, deleteTopic, createPartitions, setConfig, unsetConfig, setScram, scram } = verbs;
  return {
    ...verbs,
    ...(createTopic && {
      async createTopic(args) {
        await createTopic(args);
        if (args.validateOnly !== true) await untilPartitions(connection, args.topic, args.partitions ?? 1);
      },
    }),
    ...(deleteTopic && {
      async deleteTopic(args) {
        await deleteTopic(args);
        await untilPartitions(connection, args.topic, 0);
      },
    }),
    ...(createPartitions && {
      async createPartitions(args) {
        await createPartitions(args);
        await untilPartitions(connection, args.topic, args.count);
      },
    }),
    ...(setConfig && {
      async setConfig(args) {
        await setConfig(args);
        await until(async () => (await configOf(connection.admin, args)) === args.value);
      },
    }),
    ...(unsetConfig && {
      async unsetConfig(args) {
        await unsetConfig(args);
        await until(async () => (await configOf(connection.admin, args)) === undefined);
      },
    }),
    ...(setScram &&
      scram && {
        async setScram(args) {
          await setScram(args);
          const isKnown = (): Promise<boolean> =>
            scram({ user: args.user }).then(
              () => true,
              () => false,
            );
          if (args.iterations !== null) await until(isKnown);
        },
      }),
  };
}

/** Returns the value that is set for the topic; undefined if it has the default. */
async function configOf(admin: Admin, config: { topic: string; name: string }): Promise<string | undefined> {
  const { resources } = await admin.describeConfigs({
    includeSynonyms: false,
    resources: [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: config.topic }],
  });
  const entry = resources[0]?.configEntries.find(({ configName }) => configName === config.name);
  return entry === undefined || entry.isDefault ? undefined : entry.configValue;
}
