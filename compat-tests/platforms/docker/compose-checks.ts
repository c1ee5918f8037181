/** `--with-services` and `ottla compose-override`, with the files of teams. */
import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { until } from '../../../test/support/until.ts';
import { assertServes, withAdmin } from '../image/clients.ts';
import { docker, IMAGE, OTTLA, output, type Checks, type Project } from './engine.ts';

const teamFile = (name: string): string =>
  readFileSync(new URL(`files/${name}.yaml`, import.meta.url), 'utf8').replace('${APP_IMAGE:-app}', IMAGE);

const json = async (url: string): Promise<unknown> => (await fetch(url)).json();

async function upWithOverride(project: Project, name: string): Promise<void> {
  project.add(await output(OTTLA, ['compose-override', project.add(teamFile(name)), '--image', IMAGE]));
  await project.compose(
    'up',
    '--wait',
    ...(name === 'strimzi' ? [] : ['app', ...(name === 'confluent' ? ['kafka2'] : [])]),
  );
}

function withServices(
  words: readonly string[],
  files: readonly string[],
  ...command: string[]
): { child: ChildProcess; code: Promise<unknown>; text: () => string } {
  const child = spawn(
    OTTLA,
    [...words, ...files.flatMap((file) => ['--compose', file]), '--with-services', ...command],
    { stdio: 'pipe' },
  );
  let text = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data: Buffer) => (text += data.toString()));
  return { child, code: once(child, 'close').then(([code]: unknown[]) => code), text: () => text };
}

const leftOf = async (project: Project): Promise<number[]> =>
  Promise.all((['container', 'network', 'volume'] as const).map(async (kind) => (await project.list(kind)).length));

export const composeChecks: Checks = {
  async '--with-services gives a command the database and the topics, and leaves nothing after its failure'(project) {
    const file = project.add(teamFile('confluent'));
    const script = `docker compose -f ${file} exec -T postgres pg_isready -h 127.0.0.1 && ${OTTLA} topics list; exit 7`;
    const { code, text } = withServices(['run'], [file], '--', 'sh', '-c', script);
    assert.equal(await code, 7, text());
    assert.match(text(), /Started with Compose: postgres, migrate\n.*container: app;.*accepting connections.*orders/s);
    assert.deepEqual(await leftOf(project), [0, 0, 0]);
  },

  async '--with-services leaves a container and a volume that were there before as they were'(project) {
    const file = project.add(teamFile('confluent'));
    await project.compose('up', '--wait', 'postgres');
    const before = await project.list('container');
    for (const isRunning of ['true', 'false']) {
      const { code, text } = withServices(['run'], [file], '--', 'true');
      assert.equal(await code, 0, text());
      assert.deepEqual([await project.list('container'), await leftOf(project)], [before, [1, 1, 1]]);
      assert.equal(await docker('inspect', '--format', '{{.State.Running}}', ...before), isRunning);
      await project.compose('stop');
    }
  },

  async '--with-services stops its containers after Ctrl-C, during the start and later, and `start` deletes nothing'(
    project,
  ) {
    const file = project.add(teamFile('confluent'));
    for (const moment of [/postgres-1 +Start/, /Running without Docker: /]) {
      const { child, code, text } = withServices(['start', '--no-console'], [file]);
      await until(() => moment.test(text()), `the output has ${moment}`);
      child.kill('SIGINT');
      await code;
      assert.equal(await project.compose('ps', '--quiet'), '', text());
      assert.deepEqual((await leftOf(project)).slice(1), [1, 1], text());
      assert.notEqual(await project.compose('ps', '--all', '--quiet', 'postgres'), '');
    }
  },

  async '--with-services runs no command if a service is unhealthy'(project) {
    const sick = 'services: { migrate: !reset null, postgres: { healthcheck: { test: "false", retries: 1 } } }';
    const { code, text } = withServices(
      ['run'],
      [project.add(teamFile('confluent')), project.add(sick)],
      '--',
      'echo',
      'has run',
    );
    assert.notEqual(await code, 0);
    assert.match(text(), /Compose could not start postgres/);
    assert.doesNotMatch(text(), /has run/);
    assert.deepEqual(await leftOf(project), [0, 0, 0]);
  },

  async "compose-override replaces ZooKeeper, Confluent's brokers and the registry, and leaves the team's volume empty"(
    project,
  ) {
    await upWithOverride(project, 'confluent');
    const { topics } = await withAdmin(19093, (admin) => admin.fetchTopicMetadata({ topics: ['orders'] }));
    assert.deepEqual(topics[0]?.partitions[0]?.replicas.toSorted(), [1, 2]);
    assert.deepEqual(await json('http://127.0.0.1:18085/config'), { compatibilityLevel: 'FULL' });
    assert.equal(await project.sh('app', 'wget -qO- http://registry:8085/subjects'), '[]');
    assert.match(await project.sh('app', 'ottla topics list -b kafka:29092'), /orders/);
    assert.equal(await project.sh('kafka', 'ls /var/lib/kafka/data'), '');
  },

  async 'compose-override replaces Redpanda with its registry and proxy, and the records outlive the container'(
    project,
  ) {
    await upWithOverride(project, 'redpanda');
    await project.sh('app', 'echo first | ottla produce orders -b kafka:29092');
    await project.compose('up', '--wait', '--force-recreate', 'kafka');
    await assertServes(19092);
    assert.equal(await project.sh('app', 'ottla consume orders -b kafka:29092'), 'first');
    assert.deepEqual(await json('http://127.0.0.1:18085/subjects'), []);
    assert.ok(((await json('http://127.0.0.1:18082/topics')) as string[]).includes('orders'));
  },

  async "compose-override replaces Strimzi's image"(project) {
    await upWithOverride(project, 'strimzi');
    await assertServes(19092);
  },
};
