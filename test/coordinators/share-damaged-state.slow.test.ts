import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { silentLogger } from '../../src/base/index.ts';
import { FIELD } from '../../src/wire/records/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { ACCEPT, ShareSession } from '../support/share-member.ts';
import { until } from '../support/until.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'ottla-share-'));
afterAll(() => rmSync(dataDir, { recursive: true, force: true }));

test('`ottla groups` fails for a share group without members whose state cannot be loaded', async () => {
  const options = { dataDir, logger: silentLogger, config: { 'share.coordinator.state.topic.num.partitions': 1 } };
  const first = await broker({ ...options, records: { jobs: ['a', 'b'] } });
  await commandsFor(first.bootstrapServers).json('configs set -g workers share.auto.offset.reset=earliest');
  const session = await ShareSession.join(first.port, 'workers', 'member', 'jobs');
  await session.fetch();
  await session.acknowledge(ACCEPT, 0);
  session.wire.close();
  await first.clock.advance('2 min', { expire: true });
  await first.waitForGroup('workers', { members: 0 });
  await first.stop();
  const segment = join(dataDir, '__share_group_state-0', `${'0'.repeat(20)}.log`);
  const bytes = readFileSync(segment);
  bytes[FIELD.records + 10]! ^= 1;
  writeFileSync(segment, bytes);

  const second = await broker(options);
  const { run } = commandsFor(second.bootstrapServers);
  let hasEnded = false;
  const results = Promise.all([run('groups'), run('groups describe workers')]).finally(() => (hasEnded = true));
  // Skips the pauses between the attempts to reach the share coordinator.
  await until(() => second.clock.advance('1 s').then(() => hasEnded));
  for (const { code, out, err } of await results) {
    expect([code, err]).toEqual([1, expect.stringMatching(/lag of group workers is unknown.*jobs-0/)]);
    expect(out).not.toContain('no committed offset');
  }
}, 60_000);
