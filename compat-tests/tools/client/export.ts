import { deepEqual, equal, match } from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Kafka, logLevel, type Admin } from 'kafkajs';
import { numbers, type Check } from '../../../test/client/stage.ts';
import { eventually } from '../../../test/support/until.ts';
import { repository } from '../../support/brokers.ts';

const TOPICS = 1_000;
/** Kafka's numbers. */
const [TOPIC, OF_TOPIC, ANY] = [2, 1, 1];
const CONFIGS = [
  {},
  { 'retention.ms': '3600000' },
  { 'cleanup.policy': 'compact,delete', 'min.cleanable.dirty.ratio': '0.0001' },
  { 'retention.bytes': '9007199254740993', 'compression.type': 'zstd', preallocate: 'false' },
];
const names = numbers(TOPICS).map((n) => `shared.${n}`);

const adminAt = (address: string): Admin =>
  new Kafka({ brokers: [address], logLevel: logLevel.NOTHING, requestTimeout: 120_000 }).admin();

/** The topics, configs and ACLs as kafkajs sees them. */
async function describe(admin: Admin): Promise<unknown> {
  const { topics } = await admin.fetchTopicMetadata({ topics: names });
  const resources = names.map((name) => ({ type: TOPIC, name }));
  const configs = (await admin.describeConfigs({ resources, includeSynonyms: false })).resources.flatMap(
    ({ resourceName, configEntries }) =>
      configEntries
        .filter(({ configSource }) => Number(configSource) === OF_TOPIC)
        .map(({ configName, configValue }) => `${resourceName} ${configName}=${configValue}`),
  );
  const filter = { resourceType: ANY, resourcePatternType: ANY, operation: ANY, permissionType: ANY };
  const acls = (await admin.describeAcls(filter)).resources.flatMap(({ acls, ...resource }) =>
    acls.map((acl) => JSON.stringify([resource, acl])),
  );
  return [topics.map(({ name, partitions }) => `${name} ${partitions.length}`).sort(), configs.sort(), acls.sort()];
}

export function exportCheck(address: string): Check {
  return [
    `an export with ${TOPICS} topics starts an equal cluster, and applies to both without a change`,
    async () => {
      const cwd = mkdtempSync(join(tmpdir(), 'ottla-export-'));
      async function ottla(line: string, input = ''): Promise<string> {
        const args = [join(repository, 'dist/cli/main.js'), ...line.split(' ')];
        const running = promisify(execFile)(process.execPath, args, { cwd });
        running.child.stdin?.end(input);
        return (await running).stdout;
      }
      const admins = [adminAt(address)];
      try {
        const topics = names.map((topic, n) => ({
          topic,
          numPartitions: n % 100 === 0 ? 3 : 1,
          configEntries: Object.entries(CONFIGS[n % CONFIGS.length] ?? {}).map(([name, value]) => ({ name, value })),
        }));
        await admins[0]?.createTopics({ topics, waitForLeaders: false, timeout: 120_000 });
        await ottla(`acls create -b ${address} -u User:ada -o Read --topic shared. --prefixed`);
        await ottla(`quotas set -b ${address} --user ada --default client-id producer_byte_rate=1024`);
        await ottla(`produce shared.0 -b ${address} -K : --timeout 2m`, 'ada:tea\ngrace:coffee\nalan:007\n');
        // The broker learns of the quota only after it has opened the logs of all topics.
        await eventually(async () => match(await ottla(`quotas -b ${address}`), /ada/), 120_000);
        await ottla(`export kafka.yaml --records 5 -b ${address} --timeout 2m`);
        match(readFileSync(join(cwd, 'kafka.yaml'), 'utf8'), /user: ada\n +clientId: null\n +limits:/);
        const start = 'start -d --memory --port 0 --no-metrics --no-schema-registry --no-console --contents kafka.yaml';
        await ottla(
          `${start} -c authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer super.users=User:ANONYMOUS`,
        );
        const { bootstrapServers: copy } = JSON.parse(await ottla('status --json')) as { bootstrapServers: string };
        admins.push(adminAt(copy));
        deepEqual(...((await Promise.all(admins.map(describe))) as [unknown, unknown]));
        for (const line of ['quotas', 'consume shared.0 --format %p,%k,%v\n']) {
          const [source, started] = await Promise.all([address, copy].map((each) => ottla(`${line} -b ${each}`)));
          deepEqual(started?.split('\n').sort(), source?.split('\n').sort());
        }
        for (const each of [address, copy])
          equal(await ottla(`apply kafka.yaml --json -b ${each}`), '{"executed":false,"differences":[]}\n');
      } finally {
        await ottla('stop');
        await Promise.all(admins.map((admin) => admin.disconnect()));
        rmSync(cwd, { recursive: true });
      }
    },
  ];
}
