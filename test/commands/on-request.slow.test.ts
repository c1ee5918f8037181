/** `ottla start --on-request`, as the packages for Python, Java and Go use it. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { COMMAND, endAll, ottla, printed, type Run } from '../support/command.ts';
import { fc } from '../support/fast-check.ts';
import { until } from '../support/until.ts';

const LIMIT_MS = 120_000;
const FIXED = '--control=127.0.0.1:0 --log-format=text --host=localhost --port=0 --no-metrics'.split(' ');
const PLAIN = ['--memory', '--no-schema-registry'];

const folder = mkdtempSync(join(tmpdir(), 'ottla-on-request-'));
afterAll(endAll);
afterAll(() => rmSync(folder, { recursive: true }));

interface Shared {
  readonly run: Run;
  readonly port: number;
  readonly token: string;
}

async function startShared(): Promise<Shared> {
  const run = ottla(['start', '--on-request'], { stdin: 'pipe' });
  const [, port, token = ''] = await printed(run, /Ottla takes requests on port (\d+) with the token (\w+)\n/);
  return { run, port: Number(port), token };
}

class Requested {
  output = '';
  hasEnded = false;
  readonly socket: Socket;

  constructor(port: number, line: string) {
    this.socket = connect(port, '127.0.0.1').setEncoding('utf8');
    this.socket.on('data', (text: string) => (this.output += text)).on('error', () => {});
    this.socket.on('close', () => (this.hasEnded = true)).write(line);
  }

  get isReady(): boolean {
    return this.output.includes('Ottla is ready');
  }

  /** All that the ready message names. */
  get ports(): number[] {
    return [...this.output.matchAll(/(?:localhost|127\.0\.0\.1):(\d+)/g)].map(([, port]) => Number(port));
  }

  async settled(): Promise<this> {
    await until(() => this.isReady || this.hasEnded, 'the ready message or the end');
    return this;
  }

  async call(operation: string, parameters: object = {}): Promise<Record<string, unknown>> {
    const url = `${/Control API: (http:\/\/[^/]+)/.exec(this.output)?.[1]}/${operation}`;
    const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(parameters) };
    return (await (await fetch(url, operation === '' ? {} : post)).json()) as Record<string, unknown>;
  }

  async stop(): Promise<void> {
    this.socket.end();
    await until(() => this.hasEnded, 'the end of the broker');
  }
}

function request({ port, token }: Shared, flags = PLAIN, surroundings: object = {}): Promise<Requested> {
  const json = JSON.stringify({ flags: [...FIXED, ...flags], variables: [], ...surroundings });
  return new Requested(port, `${token}${json}\n`).settled();
}

async function isOpen(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  const [result] = await Promise.allSettled([once(socket, 'connect')]);
  socket.destroy();
  return result.status === 'fulfilled';
}

describe('the brokers of one process', () => {
  let shared: Shared;
  beforeAll(async () => void (shared = await startShared()), LIMIT_MS);

  test('have their own id, records, clock, faults, warnings and log', async () => {
    const [one, other] = await Promise.all([request(shared, [...PLAIN, '--config=num.partition=2']), request(shared)]);
    expect((await other.call('warnings'))['warnings']).toBeUndefined();
    expect((await one.call('warnings'))['warnings']).toEqual([expect.stringContaining('num.partition')]);
    expect((await one.call(''))['clusterId']).not.toBe((await other.call(''))['clusterId']);
    await one.call('produce', { topic: 'orders', records: ['coffee'] });
    await one.call('clock/advance', { duration: '1 hour' });
    const { fault } = await one.call('addFault', { api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER' });
    expect(await other.call('records', { topic: 'orders' })).toEqual({ records: [] });
    expect(await other.call('clock/advance', { duration: 1 })).toMatchObject({ ahead: 1 });
    expect(await other.call('fault/remove', { fault })).toMatchObject({ code: 'notFound' });
    await one.stop();
    expect(await other.call('reset')).toEqual({});
    await other.stop();
    expect([one.output, other.output].map((log) => /num\.partition|orders/.test(log))).toEqual([true, false]);
  });

  test.each([[[]], [['--brokers=2']]])('free all their ports and those of their forks, with %j', async (flags) => {
    const broker = await request(shared, ['--memory', '--schema-registry-port=0', ...flags]);
    const { bootstrapServers } = await broker.call('fork');
    const ports = [...broker.ports, Number(String(bootstrapServers).split(':').at(-1))];
    expect(await Promise.all(ports.map(isOpen))).toEqual(Array(5 + flags.length).fill(true));
    await broker.stop();
    expect(await Promise.all(ports.map(isOpen))).not.toContain(true);
  });

  test.each([
    ['a data folder', [`--data-dir=${folder}/data`]],
    ['a data folder in a config', [`--config=log.dirs=${folder}/data`]],
    ['remote storage in a folder', [...PLAIN, `--config=ottla.remote.storage=${folder}/remote`]],
    ['a provider of configs', [...PLAIN, '--config=config.providers=env']],
    ['the variables of an image', [...PLAIN, '--image']],
    ['an unknown flag', [...PLAIN, '--gently']],
    ['a word without a flag', [...PLAIN, '9092']],
    ['--help', [...PLAIN, '--help']],
    ['--on-request', [...PLAIN, '--on-request']],
    ['an invalid config', [...PLAIN, '--config=num.partitions=many']],
    ['missing contents', [...PLAIN, '--contents=missing.json']],
  ])('leave a start with %s to a process of its own, and write nothing', async (_, flags) => {
    const broker = await request(shared, flags);
    expect([broker.output.split('\n')[0], broker.isReady, readdirSync(folder)]).toEqual(['accepted', false, []]);
  });

  test('read relative paths in the folder of their test, which they must all share', async () => {
    const start = (name: string): Promise<Requested> => {
      mkdirSync(join(folder, name), { recursive: true });
      writeFileSync(join(folder, name, 'kafka.json'), JSON.stringify({ topics: [name] }));
      return request(shared, [...PLAIN, '--contents=kafka.json'], { folder: join(folder, name) });
    };
    const first = await start('first');
    expect((await start('second')).output).toBe('');
    await first.stop();
    const second = await start('second');
    expect(await second.call('waitForTopic', { topic: 'second' })).toEqual({});
    await second.stop();
    for (const name of ['first', 'second']) rmSync(join(folder, name), { recursive: true });
  });

  test.each([
    ['TZ=Asia/Tokyo', false],
    ['NODE_EXTRA_CA_CERTS=ca.pem', false],
    ['PATH=/opt/node', false],
    ['PYTEST_CURRENT_TEST=test_order', true],
  ])('after %s, a request is accepted: %s', async (variable, isAccepted) => {
    await (await request(shared, ['--help'])).stop();
    expect((await request(shared, ['--help'], { variables: [variable] })).output).toBe(isAccepted ? 'accepted\n' : '');
  });

  test('need the token and a valid request', async () => {
    const valid = JSON.stringify({ flags: [...FIXED, ...PLAIN], variables: [] });
    const lines = fc.oneof(
      fc.string({ unit: 'binary', minLength: 32, maxLength: 32 }).map((token) => token + valid),
      fc.oneof(fc.json(), fc.string()).map((text) => shared.token + text),
      fc.json().map((json) => `${shared.token}{"flags":[],"variables":[],"folder":[${json}]}`),
    );
    const isRefused = async (line: string): Promise<boolean> =>
      (await new Requested(shared.port, `${line}\n`).settled()).output === '';
    await fc.assert(fc.asyncProperty(lines, isRefused), { numRuns: 30, examples: [['0'.repeat(32) + valid], ['']] });
    expect(shared.run.process.exitCode).toBeNull();
  });

  test(
    'are at most 16, and keep the process running after the end of its input',
    async () => {
      const brokers = await Promise.all(Array.from({ length: 17 }, () => request(shared)));
      const [last, ...others] = brokers.filter(({ isReady }) => isReady);
      expect(others).toHaveLength(15);
      shared.run.process.stdin?.end();
      for (const each of others) each.socket.resetAndDestroy();
      await until(async () => (await request(shared, ['--help'])).output === '', 'the refusal of requests');
      expect(await last?.call('reset')).toEqual({});
      await last?.stop();
      expect(await shared.run.ended).toBe(0);
    },
    LIMIT_MS,
  );
});

test(
  '--on-request refuses other flags',
  async () => {
    const run = ottla(['start', '--on-request', '--strict']);
    expect([await run.ended, run.output()]).toEqual([2, expect.stringContaining('takes no other flags')]);
  },
  LIMIT_MS,
);

test(
  'a process that ends at once leaves code caches for the next one',
  () => {
    const copy = join(folder, 'installed');
    cpSync(join(COMMAND, '../..'), join(copy, 'dist'), {
      recursive: true,
      filter: (path) => !path.endsWith(`${process.arch}.cache`),
    });
    cpSync(join(COMMAND, '../../../package.json'), join(copy, 'package.json'));
    execFileSync(process.execPath, [join(copy, 'dist/cli/main.js'), 'start', '--on-request'], { input: '' });
    expect(readdirSync(join(copy, 'dist/chunks'))).toContainEqual(expect.stringMatching(/^command\.start-.*\.cache$/));
  },
  LIMIT_MS,
);
