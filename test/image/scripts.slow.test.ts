/** The scripts of the image, with their paths moved into a folder. compat-tests/platforms/image runs them in containers. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { newFolder } from '../support/kafka-script.ts';

const source = (name: string): string => readFileSync(new URL(`../../docker/${name}`, import.meta.url), 'utf8');

/** Runs a script with the argument `start` and these flags. Unless `files` has another, `node` prints the data folder. */
function run(
  name: string,
  files: Readonly<Record<string, string>>,
  flags: readonly string[] = [],
): { status: number | null; out: string } {
  const root = newFolder();
  const all = {
    '/script': source(name),
    '/node': 'echo $KAFKA_LOG_DIRS $IMAGE_DEFAULT_FOLDER',
    '/app/docker/server.properties': source('server.properties'),
    '/run.sh': source('bin/run'),
    '/proc/self/mounts': '',
    ...files,
  };
  for (const [path, text] of Object.entries(all)) {
    mkdirSync(dirname(root + path), { recursive: true });
    const moved = text.replace(
      /(?<=[ (<="\n\0])\/(app|bitnami|data|dev\/tcp|etc|kafka|mnt|opt|proc|run|tmp|var)\b/g,
      `${root}$&`,
    );
    writeFileSync(root + path, moved, { mode: 0o755 });
  }
  const env = { PATH: `${root}:${process.env['PATH']}`, OTTLA_IMAGE_STATE: `${root}/state` };
  const { status, stdout } = spawnSync(`${root}/script`, ['start', ...flags], { env, cwd: root, encoding: 'utf8' });
  return { status, out: stdout.replaceAll(root, '').trim() };
}

(process.platform === 'linux' ? describe : describe.skip)('the scripts of the image', () => {
  const folder = (withData: string[], properties = ''): string =>
    run('bin/ottla', {
      '/proc/self/mounts': ' /data /var/lib/kafka/data /tmp/kafka-logs ',
      '/opt/kafka/config/server.properties': properties,
      ...Object.fromEntries(withData.map((path) => [`${path}/meta.properties`, ''])),
    }).out;

  test('prefer the volume that has data', () => {
    expect(folder(['/var/lib/kafka/data'])).toBe('/var/lib/kafka/data used');
    expect(folder(['/var/lib/kafka/data', '/tmp/kafka-logs'])).toBe('/tmp/kafka-logs used');
    expect(folder(['/data'])).toBe('/tmp/kafka-logs empty');
  });

  test("use the volume with an edited copy of the image's file, unless /data has data", () => {
    const copy = `${source('server.properties')}num.partitions=2\n`;
    expect(folder([], copy)).toBe('/tmp/kafka-logs empty');
    expect(folder(['/data', '/tmp/kafka-logs'], copy)).toBe('/data used');
    expect(folder([], `${copy}log.dirs=/mnt/k`)).toBe('');
    expect(folder([], 'log.dirs=/data')).toBe('');
  });

  test.each([
    ['sleep 5; exec /etc/confluent/docker/run', 1],
    ['sleep 5\n/run.sh', 1],
    ['/opt/bitnami/scripts/kafka/run.sh', 1],
    ['sleep 5;start-kafka.sh', 1],
    ['/scripts/kafka/run.sh', 0],
    ['/scripts/after-start-kafka.sh', 0],
    ['sleep 5; ottla start', 1],
    ['kafka-topics --list', 0],
  ])('check the health of %j without a node: %d', (command, status) => {
    expect(run('bin/health-check', { '/proc/1/cmdline': `sh\0-c\0${command}\0` }).status).toBe(status);
  });

  test('count a tool with its own /run.sh as healthy', () => {
    expect(run('bin/health-check', { '/proc/1/cmdline': 'sh\0/run.sh\0', '/run.sh': 'sleep 9' }).status).toBe(0);
  });

  test('keep the state only while its node runs', () => {
    const files = { '/state': 'ready', '/node': 'cat $OTTLA_IMAGE_STATE' };
    expect(run('bin/ottla', { ...files, '/proc/1/cmdline': 'node\0/app/dist/cli/main.js\0start\0' }).out).toBe('ready');
    expect(run('bin/ottla', files).out).toBe('starting');
  });

  test('let the check of the engine wait for a start, but not for a node that was healthy', () => {
    const passesSecondTime = '#!/bin/sh\n[ -e tried ] || { touch tried; exit 1; }';
    const files = { '/app/docker/bin/health-check': passesSecondTime };
    expect(run('bin/engine-health-check', files).status).toBe(0);
    expect(run('bin/engine-health-check', { ...files, '/state.healthy': '' }).status).toBe(1);
  });

  test('handle SIGTERM during the configuration', () => {
    expect(run('confluent/run', { '/etc/confluent/docker/configure': '#!/bin/sh\nkill $PPID' }).status).toBe(143);
  });
});
