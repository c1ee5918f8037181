/** The command line, run from the sources. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';

import { endAll, ottla, printed, ready, type Run } from '../support/command.ts';
import { WireClient } from '../support/wire-client.ts';
import { Metadata } from '../../src/wire/messages/index.ts';

jest.setTimeout(60_000);

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-command-'));
});
afterEach(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

describe('ottla start', () => {
  test('starts a broker, prints its address, stops cleanly on SIGTERM, and starts again with the same data', async () => {
    const args = ['start', '--host', 'localhost', '--port', '0', '--data-dir', join(folder, 'data')];
    const first = ottla(args);
    const wire = await WireClient.connect(await ready(first));
    const { clusterId } = await wire.request(Metadata, 12, { topics: [] });
    first.process.kill('SIGTERM');
    expect(await first.ended).toBe(0);
    expect(first.output()).toContain(join(folder, 'data'));
    const second = ottla(args);
    const again = await WireClient.connect(await ready(second));
    expect((await again.request(Metadata, 12, { topics: [] })).clusterId).toBe(clusterId);
    second.process.kill('SIGINT');
    expect(await second.ended).toBe(0);
  });

  test("loads none of Node's large modules except those for listening", async () => {
    const report = join(folder, 'report.cjs');
    writeFileSync(report, `process.on('exit', () => console.log(process.moduleLoadList.join('\\n')))`);
    const env = { NODE_OPTIONS: `--require ${JSON.stringify(report)}` };
    const run = ottla(['start', '--port', '0', '--data-dir', join(folder, 'data')], { env });
    await ready(run);
    run.process.kill('SIGTERM');
    await run.ended;
    expect(run.output().match(/(?<=^NativeModule )(net|crypto|zlib|http|tls|perf_hooks)$/gm)).toEqual(['net']);
  });

  test('starts a new broker before the controller, and waits for it', async () => {
    const nodes = ['start', '--no-metrics', '--no-schema-registry'];
    const controller = (port: string): Run => {
      const configs = ['process.roles=controller', `listeners=CONTROLLER://127.0.0.1:${port}`];
      return ottla([...nodes, '--data-dir', join(folder, 'controller'), ...configs.flatMap((each) => ['-c', each])]);
    };
    const first = controller('0');
    const { 1: port = '' } = await printed(first, /controller is ready on 127.0.0.1:(\d+)/);
    first.process.kill('SIGTERM');
    await first.ended;

    const configs = ['process.roles=broker', 'node.id=2', `controller.quorum.bootstrap.servers=127.0.0.1:${port}`];
    const flags = [...nodes, '--host', 'localhost', '--port', '0', ...configs.flatMap((each) => ['-c', each])];
    const [broker, stopped] = ['2', '3'].map((id) => ottla([...flags, '--data-dir', join(folder, id)])) as [Run, Run];
    await Promise.all([broker, stopped].map((run) => printed(run, /keeps trying/)));
    stopped.process.kill('SIGTERM');
    await stopped.ended;
    controller(port);
    expect(await ready(broker)).toBeGreaterThan(0);
  });

  test('stops with --stop-with-stdin when standard input is closed', async () => {
    const args = ['start', '--host', 'localhost', '--port', '0', '--memory', '--no-metrics', '--no-schema-registry'];
    const run = ottla([...args, '--stop-with-stdin'], { stdin: 'pipe' });
    await ready(run);
    run.process.stdin?.destroy();
    expect(await run.ended).toBe(0);
    expect(run.output()).toContain('standard input has ended');
  });

  test('creates the contents of files, and reports mistakes in them', async () => {
    const [file, broken] = [join(folder, 'kafka.json'), join(folder, 'broken.json')];
    writeFileSync(file, '{"topics": [{"name": "orders", "partitions": 3}], "records": {"drinks": ["tea"]}}');
    const args = ['start', '--host', 'localhost', '--port', '0', '--memory', '--no-metrics', '--no-schema-registry'];
    const wire = await WireClient.connect(await ready(ottla([...args, '--contents', file])));
    const { topics } = await wire.request(Metadata, 12, { topics: null });
    expect(new Map(topics.map(({ name, partitions }) => [name, partitions.length]))).toEqual(
      new Map([
        ['orders', 3],
        ['drinks', 1],
      ]),
    );
    for (const [text, message] of [
      ['{"topcis": []}', /^ottla: .*broken\.json, line 1: a contents file has no topcis: write topics\n$/],
      ['topics:\n- orders\n', /^ottla: .*broken\.json is not JSON: .*\n$/],
    ] as const) {
      writeFileSync(broken, text);
      const refused = ottla([...args, '--contents', file, broken]);
      expect(await refused.ended).toBe(1);
      expect(refused.output()).toMatch(message);
    }
  });

  test('runs without the schema registry if its default port is in use', async () => {
    const listening = (): Promise<Server | undefined> =>
      new Promise((done) => {
        const server = createServer().on('error', () => done(undefined));
        server.listen(8081, '127.0.0.1', () => done(server));
      });
    let other = await listening();
    // Brokers of other tests use the port only for a moment, but another program may use it permanently.
    for (let tries = 0; tries < 100 && other === undefined; tries++) {
      await sleep(100);
      other = await listening();
    }
    const run = ottla(['start', '-c', 'listeners=PLAINTEXT://localhost:0', '--memory', '--no-metrics']);
    await ready(run);
    run.process.kill('SIGTERM');
    expect(await run.ended).toBe(0);
    other?.close();
    expect(run.output().match(/without the schema registry: .* localhost:8081: the port is in use/g)).toHaveLength(1);
  });

  test('warns once about unknown configs and configs that have no effect yet', async () => {
    const configs = [
      'num.partition=3',
      'num.io.threads=16',
      'num.network.threads=3',
      'group.share.persister.class.name=a.B',
    ];
    writeFileSync(join(folder, 'server.properties'), configs.join('\n'));
    const run = ottla([
      'start',
      '--host',
      'localhost',
      '--port',
      '0',
      '--memory',
      '--properties',
      join(folder, 'server.properties'),
    ]);
    await ready(run);
    run.process.kill('SIGTERM');
    await run.ended;
    expect(run.output()).toMatch(/num\.partition; did you mean num\.partitions/);
    expect(run.output()).toMatch(/no effect yet: num\.io\.threads\W/);
    expect(run.output()).toContain('cannot run a.B (group.share.persister.class.name)');
  });
});
