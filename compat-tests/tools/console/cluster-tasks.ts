/** The tasks that need three brokers. */
import assert from 'node:assert/strict';
import { allSucceeded, alterConfigs, createTopics, deleteTopics, Producer } from '../../../src/client/index.ts';
import { leftThrottle } from '../../../src/admin/index.ts';
import { until } from '../../../test/support/until.ts';
import { post } from './served.ts';
import type { Task } from './tasks.ts';

export const MOVING: Task = [
  'changes a replication factor with progress, moves a partition, drains a broker and balances',
  async ({ visitor, client }) => {
    allSucceeded(await createTopics(client, [{ name: 'moved', assignments: [[1], [2], [3]] }]));
    const value = Buffer.alloc(500_000);
    for (let n = 0; n < 8; n++) await new Producer(client).send([{ topic: 'moved', partition: 0, key: null, value }]);
    await visitor.open('topics/moved/partitions');
    await visitor.click('Replication factor');
    await visitor.fill({ 'Replicas afterwards': '2', 'Throttle, MiB per second': '0.01' });
    await visitor.sees('3 reassignments');
    await visitor.shoot('replicate');
    await visitor.submit('Started to move');
    await visitor.seesRow('Reassignments', 'moved-0', '%');
    await visitor.shoot('moving');
    await visitor.click('Stop');
    await visitor.submit('is not done. Stopped, and cancelled');
    await visitor.click('Replication factor');
    await visitor.fill({ 'Replicas afterwards': '2' });
    await visitor.seesRow('Preview', 'moved-0');
    await visitor.submit('Replication factor of moved: done');
    await visitor.click('Move partition 0');
    await visitor.fill({ 'Brokers afterwards': '3, 1' });
    await visitor.seesRow('Preview', '3, 1');
    await visitor.submit('Move moved-0: done');
    // What a console leaves if its process ends during a move.
    const set = (name: string, value: string) => [
      { operation: 'set', name: `follower.replication.throttled.${name}`, value } as const,
    ];
    allSucceeded(
      await alterConfigs(client, [
        { type: 'broker', name: '1', changes: set('rate', '1024') },
        { type: 'topic', name: 'moved', changes: set('replicas', '0:1') },
      ]),
    );
    await until(async () => (await leftThrottle(client)).topics.length > 0);
    await visitor.open('');
    await visitor.sees('has left its throttle on moved');
    await visitor.shoot('left-throttle');
    await visitor.click('Remove the throttle');
    await visitor.submit('Removed the throttle.');
    await visitor.click('Drain broker 3');
    await visitor.seesRow('Preview', 'moved-0');
    await visitor.submit('Drain broker 3: done');
    await visitor.click('Balance');
    await visitor.seesRow('Preview', 'moved-');
    await visitor.submit('Balance the brokers: done');
    await visitor.shoot('balanced');
    await visitor.open('topics/moved/partitions');
    await visitor.click('Replication factor');
    await visitor.fill({ 'Replicas afterwards': '3' });
    await visitor.seesRow('Preview', 'moved-0');
    allSucceeded(await deleteTopics(client, ['moved']));
    allSucceeded(await createTopics(client, [{ name: 'moved', assignments: [[1]] }]));
    await visitor.submit('created again');
    await visitor.sees('created again', visitor.dialog.locator('.preview'));
    assert.equal(await visitor.dialog.getByText('created again').count(), 1);
    allSucceeded(await deleteTopics(client, ['moved']));
  },
];

/** @param control the URL of the control API */
export const offlineTask = (control: string, nodeId: number): Task => [
  'calls no total, search or export complete while a partition has no leader',
  async ({ visitor, client }) => {
    allSucceeded(await createTopics(client, [{ name: 'partial', assignments: [[nodeId], [nodeId - 1]] }]));
    await new Producer(client).send([{ topic: 'partial', partition: 0, key: null, value: Buffer.from('hidden') }]);
    await post(`${control}/broker/kill`, { nodeId });
    await visitor.open('topics');
    await visitor.seesRow('Topics', 'partial', '1 without leader');
    await visitor.open('topics/partial?q=hidden');
    await visitor.sees('number of records unknown');
    await visitor.sees('Nothing was found in the records that could be read');
    await visitor.shoot('offline-partition');
    await visitor.click('Export');
    await visitor.submit('and is incomplete');
    await visitor.click('Cancel');
    await visitor.click('Delete');
    await visitor.sees('an unknown number of records');
    await visitor.open('');
    await visitor.sees('Degraded');
    await visitor.shoot('degraded');
    await post(`${control}/broker/restart`, { nodeId });
    allSucceeded(await deleteTopics(client, ['partial']));
  },
];
