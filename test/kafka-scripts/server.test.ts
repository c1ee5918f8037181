/** kafka-server-start and kafka-server-stop. The stop gets a list of processes, because it would stop those of other tests. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import {
  diskFileSystem,
  systemClock,
  systemProcesses,
  systemRandom,
  type RunningProcess,
} from '../../src/base/index.ts';
import { kafkaServerStop } from '../../src/front-ends/kafka-scripts/server/stop.ts';
import { Session } from '../../src/front-ends/kafka-scripts/session.ts';
import { onTerminal } from '../support/client-command.ts';
import { COMMAND } from '../support/command.ts';
import { fileWith, newFolder, scriptsFor } from '../support/kafka-script.ts';
import { until } from '../support/until.ts';

/** Returns the output, and the signals that the script would send. */
async function stop(running: readonly RunningProcess[], args: readonly string[], env = {}) {
  const signals: string[] = [];
  const signal = (pid: number, number: number): boolean => signals.push(`${pid} ${number}`) > 0;
  const script = kafkaServerStop({ list: async () => [...running], signal, startNode: async () => {} });
  const environment = { fs: diskFileSystem, clock: systemClock, random: systemRandom };
  const { code, out } = await onTerminal(
    async (terminal) =>
      void (terminal.exitCode = (await script('kafka-server-stop', args, new Session(terminal, environment))) ?? 0),
    { env },
  );
  return { code, out, signals };
}

test('a broker starts with a file and overrides, in the process that the stop finds by its node id', async () => {
  const link = join(newFolder(), 'kafka-server-start.sh');
  symlinkSync(COMMAND, link);
  const file = fileWith(`node.id=4321\nlisteners=PLAINTEXT://127.0.0.1:0\nlog.dirs=${newFolder()}\nnum.partitions=2\n`);
  const quiet = ['--no-metrics', '--no-console', '--no-schema-registry'];
  const child = spawn(process.execPath, [link, file, '--override', 'num.partitions=3', ...quiet]);
  try {
    let log = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (log += String(text)));
    await until(() => /ready on 127.0.0.1:\d+/.test(log), 'the broker is ready');
    const run = scriptsFor({ bootstrapServers: /(?<=ready on )[\d.:]+/.exec(log)?.[0] ?? '' });
    await run('topics --create --topic orders');
    expect((await run('topics --describe')).out).toContain('PartitionCount: 3');
    const own = (await systemProcesses.list()).filter(({ pid }) => pid === child.pid);
    expect((await stop(own, ['--node-id=4321'])).signals).toEqual([`${child.pid} 15`]);
  } finally {
    child.kill();
    await once(child, 'exit');
  }
}, 60_000);

test('the stop chooses only servers of Ottla, and not the children of a cluster', async () => {
  const broker = fileWith('node.id=1\nprocess.roles=broker\n');
  const running = [
    `node /usr/bin/ottla kafka-server-start ${broker}`,
    `node --no-warnings /app/dist/cli/main.js start --properties=${broker} --config node.id=2`,
    `node /bin/kafka-run-class.sh -name x kafka.Kafka ${broker} --override process.roles=controller`,
    'node /app/dist/cli/main.js start --brokers 3 --image',
    'node /usr/bin/ottla start --memory',
    `node /srv/app.js start --properties ${broker}`,
    `vim /usr/bin/kafka-server-start ${broker}`,
    'node /usr/bin/ottla kafka-server-stop',
  ].map((line, at) => ({ pid: at + 1, parent: 0, group: 1, words: line.split(' ') }));
  running.push({ pid: 9, parent: 4, group: 1, words: running[1]?.words ?? [] });
  expect((await stop(running, [])).signals).toEqual(['1 15', '2 15', '3 15', '4 15']);
  expect((await stop(running, ['--node-id=2'], { SIGNAL: 'KILL' })).signals).toEqual(['2 9']);
  expect((await stop(running, ['--process-role=controller'])).signals).toEqual(['3 15']);
  expect(await stop(running, ['--node-id=2', '--process-role=controller'])).toMatchObject({
    out: expect.stringContaining('node-id will take precedence'),
    signals: ['2 15'],
  });
  expect(await stop(running.slice(4, 8), [])).toEqual({ code: 1, out: 'No kafka server to stop\n', signals: [] });
});
