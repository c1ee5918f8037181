/** compat-tests/tools/kafka-scripts compares these outputs with those of the originals. */
import { describe, expect, test } from '@jest/globals';
import { startCluster } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { fileWith, SAVED_FORMS, scriptsFor, type RunScript } from '../support/kafka-script.ts';

describe('kafka-topics', () => {
  test('creates, extends, describes and deletes a topic', async () => {
    const run = scriptsFor(await broker());
    expect((await run('topics --create --topic a --config retention.ms=5')).out).toBe('Created topic a.\n');
    expect(await run('topics --create --topic a')).toMatchObject({
      code: 1,
      err: expect.stringContaining('TopicExistsException'),
    });
    expect(await run('topics --create --topic a --if-not-exists')).toEqual({ code: 0, out: '', err: '' });
    await run('topics --alter --topic a --partitions 2');
    expect((await run('topics --describe --topic a --partition-size-limit-per-response 1')).out.split('\n')).toEqual([
      expect.stringMatching(
        /^Topic: a\tTopicId: \S{22}\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: .*retention.ms=5/,
      ),
      ...[0, 1].map((id) => `\tTopic: a\tPartition: ${id}\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: `),
      '',
    ]);
    await run('topics --delete --topic [a-c]');
    expect(await run('topics --describe --topic a')).toMatchObject({
      code: 1,
      out: "Error while executing topic command : Topic 'a' does not exist as expected\n",
    });
  });

  test('reports the partitions of a stopped broker, which kafka-cluster can then remove', async () => {
    const cluster = await startCluster({ brokers: 3 });
    try {
      const run = scriptsFor(cluster);
      await run('topics --create --topic a --replica-assignment 1:2,2:3');
      await run('topics --create --topic b --replica-assignment 3');
      await cluster.brokers[2]?.stop();
      const report = async (flag: string): Promise<unknown> =>
        (await run(`topics --describe --${flag}-partitions`)).out.match(/Topic.*Leader: \w+/g);
      const [shrunk, offline] = ['Topic: a\tPartition: 1\tLeader: 2', 'Topic: b\tPartition: 0\tLeader: none'];
      expect(await report('under-replicated')).toEqual([shrunk, offline]);
      expect(await report('under-min-isr')).toEqual([shrunk, offline]);
      expect(await report('unavailable')).toEqual([offline]);
      expect((await run('cluster list-endpoints --include-fenced-brokers')).out).toMatch(/^3 .* fenced/m);
      expect((await run('cluster unregister -i 3')).out).toBe('Broker 3 is no longer registered.\n');
    } finally {
      await cluster.stop();
    }
  }, 60_000);
});

test.each([
  ['broker-api-versions', /isFenced: false\) -> \(\n\tProduce\(0\): 0 to 13 \[usable: 13\],\n/],
  ['cluster cluster-id', /^Cluster ID: \S{22}\n$/],
  ['metadata-quorum describe --status', /^LeaderId: {15}1$/m],
  ['topics --list', /^\n$/],
])('the health check kafka-%s passes only while the broker runs', async (check, output) => {
  const kafka = await broker();
  const run = scriptsFor(kafka);
  expect(await run(check)).toEqual({ code: 0, out: expect.stringMatching(output), err: '' });
  await kafka.stop();
  const impatient = check.replace(/( describe|$)/, ` --command-config ${fileWith('default.api.timeout.ms=50')}$1`);
  expect(await run(impatient)).toMatchObject({ code: 1, err: expect.stringContaining('ECONNREFUSED') });
});

describe('kafka-consumer-groups', () => {
  async function withRecords(): Promise<RunScript> {
    const run = scriptsFor(await broker());
    await run('console-producer --topic a', { input: '0\n1\n2\n' });
    return run;
  }

  test('changes offsets only with --execute, and shows the lag', async () => {
    const run = await withRecords();
    await run('consumer-groups --reset-offsets --group g --topic a --to-offset 1 --execute');
    expect((await run('consumer-groups --reset-offsets --group g --all-topics --shift-by -9 --export')).out).toBe(
      'a,0,0\n\n',
    );
    const { out, err } = await run('consumer-groups --describe --group g');
    expect(out.split('\n')[2]?.split(/ +/)).toEqual(['g', 'a', '0', '1', '3', '2', '-', '-', '-']);
    expect(err).toBe("\nConsumer group 'g' has no active members.\n");
  });

  test.each(SAVED_FORMS)('reads its export, saved as %s', async (_, saved) => {
    const run = await withRecords();
    const reset = 'consumer-groups --reset-offsets --group é,"x --group h --export';
    const { out } = await run(`${reset} --topic a --to-offset 2`);
    expect(out).toContain('"é,""x",a,0,2\n');
    expect((await run(`${reset} --from-file ${fileWith(saved(out))}`)).out).toBe(out);
  });

  test('names a bad line, changes nothing, and exits with 0 like the original', async () => {
    const run = await withRecords();
    expect(
      await run(`consumer-groups --reset-offsets --group g --execute --from-file ${fileWith('a,0,1\na;0;2')}`),
    ).toMatchObject({ code: 0, out: expect.stringContaining('line 2: expected') });
    expect((await run('consumer-groups --list')).out).toBe('');
  });
});

test('kafka-configs changes configs, quotas and credentials', async () => {
  const run = scriptsFor(await broker({ topics: ['a'] }));
  await run('configs --alter --entity-name a --entity-type topics --add-config cleanup.policy=[compact,delete]');
  expect((await run('configs --describe --topic a')).out).toContain(
    '\n  cleanup.policy=compact,delete sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:',
  );
  await run('configs --alter --user u --add-config producer_byte_rate=10485760');
  await run('configs --alter --user u --add-config SCRAM-SHA-512=[iterations=5000,password=a=b]');
  expect((await run('configs --describe --entity-type users')).out).toBe(
    "Quota configs for user-principal 'u' are producer_byte_rate=1.048576E7\nSCRAM credential configs for user-principal 'u' are SCRAM-SHA-512=iterations=5000\n",
  );
});

test('kafka-acls removes only what the user confirms', async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  const run = scriptsFor(await broker({ config }));
  await run('acls --add --allow-principal User:u --consumer --topic a --group g');
  expect(await run('acls --remove --group g')).toMatchObject({ code: 1, out: expect.stringContaining('--force') });
  await run('acls --remove --topic a --group g', { input: 'y\nn\n' });
  expect((await run('acls --list')).out).toBe(
    'Current ACLs for resource `ResourcePattern(resourceType=GROUP, name=g, patternType=LITERAL)`:\n\t(principal=User:u, host=*, operation=READ, permissionType=ALLOW)\n\n',
  );
});
