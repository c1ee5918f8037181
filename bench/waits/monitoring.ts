import { freePort, type Broker } from '../../compat-tests/brokers.ts';
import { clientAt, post } from '../../compat-tests/console/served.ts';
import { assert } from '../../src/base/index.ts';
import { allGroupLags, allSucceeded, commitOffsets, type Client } from '../../src/client/index.ts';
import type { Calls } from '../../src/console/api.ts';
import { DescribeGroups, OffsetFetch } from '../../src/wire/messages/index.ts';
import { createAll, PARTITIONS_PER_TOPIC, writeToAll } from '../scale/partitions.ts';
import { longestTurns, type Watch } from './longest-turns.ts';
import type { Workload } from './workload.ts';

const TOPICS = Array.from({ length: 640 }, (_, index) => `topic-${index}`);
const GROUPS = Array.from({ length: 10_000 }, (_, index) => `group-${index}`);
const COMMITS_AT_ONCE = 100;

/** Each group has offsets for all partitions of one topic. */
async function commitAll(client: Client): Promise<void> {
  const commit = async (groupId: string, index: number): Promise<void> => {
    const topic = TOPICS[index % TOPICS.length] ?? '';
    const offsets = Array.from({ length: PARTITIONS_PER_TOPIC }, (_, partition) => ({ topic, partition, offset: 0 }));
    allSucceeded(await commitOffsets(client, groupId, offsets));
  };
  for (let from = 0; from < GROUPS.length; from += COMMITS_AT_ONCE)
    await Promise.all(GROUPS.slice(from, from + COMMITS_AT_ONCE).map((groupId, at) => commit(groupId, from + at)));
}

async function watchAll(watch: Watch, broker: Broker, consolePort: number, metricsPort: number): Promise<void> {
  const target = { host: '127.0.0.1', port: broker.port };
  await createAll(target, TOPICS);
  await writeToAll(target, TOPICS);
  const client = clientAt(broker.address);
  await commitAll(client);
  const hasAllGroups = (count: number): void => assert(count === GROUPS.length, 'the response has all groups');

  await watch('DescribeGroups for all', async (wire) =>
    hasAllGroups((await wire.request(DescribeGroups, 5, { groups: GROUPS })).groups.length),
  );
  await watch('OffsetFetch for all', async (wire) => {
    const groups = GROUPS.map((groupId) => ({ groupId, topics: null }));
    hasAllGroups((await wire.request(OffsetFetch, 9, { groups })).groups.length);
  });
  await watch('`ottla groups`', async () => hasAllGroups((await allGroupLags(client)).groups.length));
  client.close();

  const call = <Name extends keyof Calls>(name: Name): Promise<Calls[Name]['output']> =>
    post(`http://localhost:${consolePort}/api/${name}`, {});
  await watch("the console's overview", async () => hasAllGroups((await call('overview')).groups));
  await watch("the console's groups", async () => hasAllGroups((await call('groups')).length));
  await watch('a scrape', async () => {
    const page = await (await fetch(`http://localhost:${metricsPort}/metrics`)).text();
    assert(page.includes('kafka_consumergroup_lag{'), 'the page has the lag of groups');
  });
}

export const monitoring: Workload = {
  title: 'longest turn while 10,000 groups and 6,400 partitions are monitored',
  rounds: 3,
  prepare: (checkout) =>
    Promise.resolve({
      async measure() {
        const consolePort = await freePort();
        const metricsPort = await freePort();
        const ports = ['--console-port', `${consolePort}`, '--metrics-port', `${metricsPort}`];
        const flags = [...ports, '--no-schema-registry', '--config', 'ottla.metrics.kafka.names=true'];
        return longestTurns(checkout, flags, (watch, broker) => watchAll(watch, broker, consolePort, metricsPort));
      },
    }),
};
