/** A segment of an only replica is deleted. */
import { expect, test } from '@jest/globals';
import { MemoryFileSystem, RecordingLogger, systemClock } from '../../src/base/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { commandsFor } from '../support/client-command.ts';
import { until } from '../support/until.ts';

const VALUES = ['a', 'b', 'c', 'd'].map((letter) => letter.repeat(100));
const SECOND = `/data/orders-0/${'1'.padStart(20, '0')}`;

/** Kills the broker before it has stored a recovery point. Returns the values after the next start, and the result of the health check. */
async function afterDeletion(suffixes: readonly string[]) {
  const running = new MemoryFileSystem();
  const first = await startBrokerIn({ fs: running, clock: systemClock });
  const before = commandsFor(`127.0.0.1:${first.port}`);
  await before.json('topics create orders --config internal.segment.bytes=200');
  for (const input of VALUES) await before.run('produce orders', { input });
  const fs = running.copy();
  await first.broker.close();
  for (const suffix of suffixes) fs.remove(SECOND + suffix);

  const { broker, port } = await startBrokerIn({ fs, clock: systemClock });
  const { run } = commandsFor(`127.0.0.1:${port}`);
  const [consumed, health] = [await run('consume orders'), await run('cluster health')];
  await broker.close();
  const saved = fs
    .list('/data')
    .filter((name) => name.endsWith('-stray'))
    .flatMap((folder) => fs.list(`/data/${folder}`).map((name) => fs.readFile(`/data/${folder}/${name}`)));
  return {
    readable: VALUES.filter((value) => consumed.out.includes(value)),
    saved: VALUES.filter((value) => saved.some((bytes) => bytes.includes(value))),
    health: health.code,
  };
}

test('the later segments stay readable, and health fails', async () => {
  expect(await afterDeletion(['.log'])).toEqual({ readable: VALUES.toSpliced(1, 1), saved: [], health: 1 });
});

test('without its indexes it looks like an unsynced end, and the later segments are saved', async () => {
  expect(await afterDeletion(['.log', '.index', '.timeindex'])).toEqual({
    readable: VALUES.slice(0, 1),
    saved: VALUES.slice(2),
    health: 1,
  });
});

test('a running broker that misses it asks for a restart', async () => {
  const fs = new MemoryFileSystem();
  const first = await startBrokerIn({ fs, clock: systemClock });
  const before = commandsFor(`127.0.0.1:${first.port}`);
  await before.json('topics create orders --config internal.segment.bytes=200');
  for (const input of VALUES) await before.run('produce orders', { input });
  await first.broker.close();

  const logger = new RecordingLogger();
  const { broker, port } = await startBrokerIn({ fs, clock: systemClock, logger });
  fs.remove(`${SECOND}.log`);
  await commandsFor(`127.0.0.1:${port}`).run('consume orders --timeout 1s');
  const losses = () => logger.lines.map(({ message }) => message).filter((each) => each.includes('has lost records'));
  await until(() => losses().length > 0);
  await broker.close();
  expect(losses()).toEqual([expect.stringContaining('restart the broker')]);
});
