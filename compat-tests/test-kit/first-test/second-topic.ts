/** `waitForZeroLag` must not pass while a record of a group's second topic is unread. */
import { match, ok } from 'node:assert';
import { fileURLToPath } from 'node:url';
import { silentLogger } from '../../../src/base/index.ts';
import type * as testing from '../../../src/test-kit/index.ts';
import { Program } from '../../support/program.ts';
import * as toolchain from '../../support/toolchain.ts';

export const READERS = [
  ['confluent-kafka', 'subscribe', 'classic'],
  ['confluent-kafka', 'subscribe', 'consumer'],
  ['confluent-kafka', 'pattern', 'consumer'],
  ['confluent-kafka', 'assign', 'classic'],
  ['franz-go', 'subscribe', 'classic'],
  ['kafka-python', 'subscribe', 'classic'],
  ['kafka-python', 'assign', 'classic'],
] as const;

export async function readsSecondTopic(
  startBroker: typeof testing.startBroker,
  [library, way, protocol]: (typeof READERS)[number],
): Promise<void> {
  const command =
    library === 'franz-go'
      ? await toolchain.compiledGo(fileURLToPath(new URL('go', import.meta.url)), 'audit')
      : library === 'confluent-kafka'
        ? (await toolchain.confluentPython()).python
        : await toolchain.pythonWith(library, library, '3.0.13');
  const topics = way === 'assign' ? ['events.south'] : [];
  const broker = await startBroker({ topics, records: { 'events.north': ['opened'] }, logger: silentLogger });
  const handled: string[] = [];
  const args =
    library === 'franz-go'
      ? [broker.bootstrapServers]
      : [fileURLToPath(new URL('readers.py', import.meta.url)), library, way, broker.bootstrapServers, protocol];
  const program = new Program('audit', { command, args }, (line) => handled.push(line));
  program.start();
  try {
    await broker.waitForZeroLag('audit', { topics: ['events.north'], timeout: '60 s' });
    await broker.produce('events.south', 'opened');
    await broker.waitForZeroLag('audit').then(
      () => ok(handled.includes('events.south'), 'the wait has passed with a record unread'),
      // A client can learn of a new topic minutes later.
      ({ message }: Error) => match(message, way === 'subscribe' ? /1 in events\.south-0/ : /^$/),
    );
  } finally {
    await program.kill();
    await broker.stop();
  }
}
