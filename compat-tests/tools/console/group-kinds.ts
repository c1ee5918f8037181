/** Groups of the three kinds that kafkajs does not have, with the clients of Apache Kafka. */
import { join } from 'node:path';
import { javaCommand, Program } from '../../support/program.ts';
import { compiledJava } from '../../support/toolchain.ts';
import type { Task } from './tasks.ts';

const TOOLS = 'org.apache.kafka.tools.consumer';

async function membersAt(brokers: string): Promise<Program[]> {
  const classPath = await compiledJava([join(import.meta.dirname, 'Counts.java')]);
  const reading = (group: string): string[] => ['--bootstrap-server', brokers, '--topic', 'orders', '--group', group];
  return Object.entries({
    [`${TOOLS}.ConsoleConsumer`]: [...reading('modern'), '--command-property', 'group.protocol=consumer'],
    [`${TOOLS}.ConsoleShareConsumer`]: reading('queue'),
    Counts: [brokers],
  }).map(([main, args]) => new Program(main, javaCommand(classPath, main, args)));
}

/** Needs the topic `orders` of TASKS. */
export const groupKindsTask = (brokers: string): Task => [
  'shows consumer, share and streams groups, resets none with members, and resets a share group',
  async ({ visitor }) => {
    const members = await membersAt(brokers);
    for (const member of members) member.start();
    try {
      for (const [group, kind, assignment] of [
        ['modern', 'consumer', 'orders: 0–2'],
        ['counts', 'streams', 'active tasks of subtopology 0: 0–2'],
        ['queue', 'share', 'orders: 0–2'],
      ] as const) {
        await visitor.open('groups');
        await visitor.seesRow('Groups', group, kind);
        await visitor.open(`groups/${group}/members`);
        await visitor.seesRow('Members', assignment);
        await visitor.click('Reset offsets');
        await visitor.fill({ Topic: 'orders' });
        await visitor.sees('Stop its consumers first');
        await visitor.click('Cancel');
      }
    } finally {
      await Promise.all(members.map((member) => member.stop()));
    }
    await visitor.open('groups/queue');
    await visitor.sees('0 members');
    await visitor.click('Reset offsets');
    await visitor.fill({ Topic: 'orders', 'Reset to': { choose: 'An offset' }, Offset: '7' });
    await visitor.sees(/^24$/, visitor.rows('Preview').filter({ hasText: 'orders-2' }));
    await visitor.submit('Reset 3 offsets.');
    await visitor.sees(/^24$/, visitor.rows('Partitions').filter({ hasText: 'orders-2' }));
  },
];
