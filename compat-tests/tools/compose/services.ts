/** `--with-services`, with the real clients of Docker and Compose, and an engine that runs nothing. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { repository } from '../../support/brokers.ts';
import type { Tally } from '../../support/tally.ts';
import { DELAY_MS, MockEngine } from './mock-engine.ts';

interface Project {
  readonly engine: MockEngine;
  readonly write: (services: object) => void;
  readonly compose: (...args: string[]) => Promise<unknown>;
  /** `start` is stopped as soon as it is ready. */
  readonly ottla: (command: 'run' | 'start') => Promise<{ code: unknown; output: string; readyMs: number }>;
  /** Resolves to the exit code. */
  readonly exitCode: (line: string) => Promise<unknown>;
}

const service = (image: string, behaviour = '', more: object = {}): object => ({
  image,
  labels: { behaviour },
  ...(behaviour.endsWith('healthy') && { healthcheck: { test: 'true' } }),
  ...more,
});
const db = service('postgres:17', 'healthy', { volumes: ['records:/data'] });
const app = {
  image: 'app',
  depends_on: { kafka: { condition: 'service_started' }, migrate: { condition: 'service_completed_successfully' } },
};
const countsOf = ({ items }: MockEngine): number[] => Object.values(items).map(({ length }) => length);

const CHECKS: Record<string, (project: Project) => Promise<void>> = {
  async 'a start replaces an outdated container, waits until it is healthy, and deletes nothing at its end'({
    engine,
    write,
    compose,
    ottla,
  }) {
    write({ db: { ...db, image: 'postgres:15' } });
    await compose('create', 'db');
    write({ db });
    const { code, output, readyMs } = await ottla('start');
    assert.equal(code, 0, output);
    assert.ok(readyMs - (engine.items.containers[0]?.startedMs ?? Infinity) > DELAY_MS);
    assert.deepEqual(
      [engine.containers, countsOf(engine), engine.removedWithVolumes],
      [['postgres:17 exited'], [1, 1, 1], []],
    );
  },
  async 'a detached start keeps the services running, and `ottla stop` returns after they have stopped'({
    engine,
    write,
    exitCode,
  }) {
    write({ db });
    const code = await exitCode('start -d --compose compose.yaml --with-services --no-console');
    const running = engine.containers;
    assert.deepEqual([code, running, await exitCode('stop')], [0, ['postgres:17 running'], 0]);
    assert.deepEqual(engine.containers, ['postgres:17 exited']);
  },
  async 'a run accepts services that end with code 0, and removes all that it has added'({ engine, write, ottla }) {
    write({ db, app, buckets: service('mc', 'exit 0'), migrate: service('flyway', 'exit 0', { depends_on: ['db'] }) });
    const { code, output } = await ottla('run');
    assert.equal(code, 0, output);
    assert.deepEqual([countsOf(engine), engine.removedWithVolumes.length], [[0, 0, 0], 3]);
  },
  async 'a run leaves the containers and volumes that were there before'({ engine, write, compose, ottla }) {
    write({ db, cache: service('redis'), search: service('opensearch') });
    await compose('up', '--detach', 'db');
    await compose('create', 'cache');
    assert.equal((await ottla('run')).code, 0);
    assert.deepEqual(
      [engine.containers, countsOf(engine)],
      [
        ['postgres:17 running', 'redis exited'],
        [2, 1, 1],
      ],
    );
  },
  async 'no command runs if a service is unhealthy or a migration fails'({ engine, write, ottla }) {
    for (const services of [{ db: service('postgres', 'unhealthy') }, { app, migrate: service('flyway', 'exit 1') }]) {
      write(services);
      const { code, output } = await ottla('run');
      assert.notEqual(code, 0);
      assert.match(output, /--with-services failed/);
      assert.deepEqual(countsOf(engine), [0, 0, 0]);
    }
  },
};

/** @param program Docker Compose */
export async function checkServices(tally: Tally, program: string, root: string): Promise<void> {
  if (spawnSync('docker', ['--version']).status !== 0)
    return console.log('skipped: --with-services needs the client docker');
  symlinkSync(program, join(root, 'docker-compose'));
  for (const [name, check] of Object.entries(CHECKS)) {
    const engine = new MockEngine();
    const cwd = mkdtempSync(join(root, 'services-'));
    const env = { PATH: root + delimiter + process.env['PATH'], HOME: cwd, DOCKER_HOST: await engine.open() };
    const write: Project['write'] = (services) => {
      const kafka = { image: 'apache/kafka' };
      writeFileSync(
        join(cwd, 'compose.yaml'),
        JSON.stringify({ services: { kafka, ...services }, volumes: { records: {} } }),
      );
    };
    const compose: Project['compose'] = (...args) => once(spawn(program, args, { cwd, env, stdio: 'ignore' }), 'exit');
    const ottla: Project['ottla'] = async (command) => {
      const flags = [
        '--compose',
        'compose.yaml',
        '--with-services',
        ...(command === 'run' ? ['--', 'true'] : ['--no-console']),
      ];
      const child = spawn(process.execPath, [join(repository, 'dist/cli/main.js'), command, ...flags], { cwd, env });
      const result = { output: '', readyMs: 0 };
      child.stderr.on('data', (data: Buffer) => (result.output += data.toString()));
      child.stdout.once('data', () => ((result.readyMs = Date.now()), child.kill('SIGINT')));
      return Object.assign(result, { code: (await once(child, 'close'))[0] as unknown });
    };
    const exitCode: Project['exitCode'] = async (line) => {
      const args = [join(repository, 'dist/cli/main.js'), ...line.split(' ')];
      return (await once(spawn(process.execPath, args, { cwd, env, stdio: 'ignore' }), 'exit'))[0] as unknown;
    };
    await check({ engine, write, compose, ottla, exitCode }).then(
      () => tally.ok(name),
      (error: unknown) => tally.fail(name, error),
    );
    engine.close();
  }
}
