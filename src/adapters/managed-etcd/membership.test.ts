import { describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom, silentLogger, systemClock } from '../../base/index.ts';
import { connectTcp } from '../network/index.ts';
import type { EtcdCluster } from './etcd-cluster.ts';
import { MemberFolder } from './member-folder.ts';
import { Membership } from './membership.ts';
import type { Finding, OtherVoter } from './other-voter.ts';

const IDS = [1, 2, 3];

/** Voters whose etcd has a leader while most of them have data. */
function voters(versionOf = (_id: number) => '3.7.4') {
  const random = new SeededRandom(1);
  const nodes = new Map<number, { fs: MemoryFileSystem; folder: MemberFolder; membership: Membership }>();
  const down = new Set<number>();
  const added: number[] = [];
  const cluster = {
    keepOnly: async () => undefined,
    add: async (id: number) => (added.push(id), IDS),
  } as unknown as EtcdCluster;
  const node = (id: number) => nodes.get(id) as NonNullable<ReturnType<typeof nodes.get>>;
  const runs = (id: number): boolean => !down.has(id) && node(id).folder.hasData;
  const other = (id: number, from: number): OtherVoter => {
    const ask = async (action: string): Promise<Finding> => {
      if (down.has(id)) return { obstacle: `voter ${id} is down` };
      const { membership } = node(id);
      const members = action === 'admit' ? await membership.admit(from) : [];
      if (typeof members === 'string') return { obstacle: members };
      const description = membership.describe(runs(id) && IDS.filter(runs).length >= 2);
      return { description: { ...description, members: members.map((voterId) => ({ voterId })) } };
    };
    return { id, name: `voter ${id}`, ask } as OtherVoter;
  };
  const start = (nodeId: number, fs = new MemoryFileSystem()): void => {
    const folder = new MemberFolder(fs, '/etcd', nodeId, random);
    const others = IDS.filter((id) => id !== nodeId).map((id) => other(id, nodeId));
    const all = IDS.map((id) => ({ id, host: 'unused', port: 1 }));
    const services = { connect: connectTcp, clock: systemClock, random, logger: silentLogger };
    const membership = new Membership({
      nodeId,
      etcdVersion: versionOf(nodeId),
      voters: all,
      folder,
      cluster,
      others,
      ...services,
    });
    nodes.set(nodeId, { fs, folder, membership });
  };
  /** Resolves to the way in which etcd starts, or to the obstacle. */
  const step = async (id: number): Promise<string> => {
    const { fs, folder, membership } = node(id);
    fs.slowSync = (_, isBlocking) => void expect(isBlocking).toBe(false);
    const outcome = (await membership.prepare()) ?? folder.firstStart?.state ?? 'with its data';
    if (folder.firstStart !== undefined) fs.makeDirectory('/etcd/data/member/wal');
    await folder.noteData();
    fs.slowSync = undefined;
    return outcome;
  };
  for (const id of IDS) start(id);
  return { node, down, added, start, step };
}

test('the lowest id founds the cluster when all voters respond', async () => {
  const { node, down, step } = voters();
  down.add(3);
  expect(await step(1)).toMatch(/needs all voters. voter 3 is down/);
  down.clear();
  expect(await step(2)).toMatch(/voter 1 has not founded/);
  expect([await step(1), await step(2), await step(3)]).toEqual(['new', 'new', 'new']);
  expect(new Set(IDS.map((id) => node(id).folder.founding?.token)).size).toBe(1);
});

test('voters whose etcd differs by two minor versions found no cluster', async () => {
  const { node, step } = voters((id) => ['3.5.0', '3.4.16', '3.6.1'][id - 1] ?? '');
  expect(await step(1)).toContain('the voters have etcd 3.5.0, 3.4.16, 3.6.1');
  expect(node(1).folder.founding).toBeUndefined();
});

describe('in a founded cluster', () => {
  async function founded(): Promise<ReturnType<typeof voters>> {
    const all = voters();
    for (const id of IDS) await all.step(id);
    return all;
  }

  test.each([
    ['nothing', '/other', 'with its data', []],
    ['its own file', '/etcd/member.json', 'with its data', []],
    ["etcd's data", '/etcd/data', 'existing', [1]],
    ['its folder', '/etcd', 'existing', [1]],
  ])('a voter that has lost %s (%s) starts etcd as "%s"', async (_, path, outcome, members) => {
    const { node, added, start, step } = await founded();
    const { fs } = node(1);
    if (path.endsWith('.json')) fs.remove(path);
    else fs.removeTree(path);
    start(1, fs);
    expect([await step(1), added]).toEqual([outcome, members]);
  });

  test.each([true, false])('two wiped voters found no other; the third is down: %s', async (isDown) => {
    const { down, start, step } = await founded();
    if (isDown) down.add(3);
    start(1);
    start(2);
    for (const id of [1, 2, 1]) expect(await step(id)).toMatch(/needs (all voters|most of its members)/);
  });

  test('a member keeps its data unless the others admit it', async () => {
    const { node, down } = await founded();
    down.add(2).add(3);
    expect(await node(1).membership.renew()).toMatch(/needs most/);
    expect(node(1).folder.hasData).toBe(true);
    down.clear();
    expect(await node(1).membership.renew()).toBeUndefined();
    expect(node(1).folder.hasData).toBe(false);
  });

  test('a member is not replaced at the request of another process', async () => {
    const { node, added } = await founded();
    expect(await node(1).membership.admit(2)).toMatch(/cannot confirm/);
    expect(added).toEqual([]);
  });

  test("a copy of another voter's folder is refused, also of one that an earlier release has created", async () => {
    const { node, start } = await founded();
    const { fs } = node(2);
    expect(() => start(3, fs.copy())).toThrow('belongs to voter 2');
    fs.replaceFile('/etcd/member.json', '{"folderId":"a","founding":{"token":"t","founders":[]}}');
    start(2, fs);
    expect(() => start(3, fs.copy())).toThrow('belongs to voter 2');
  });

  test('the data of another cluster is named, and kept', async () => {
    const { node, start } = await founded();
    const { fs } = node(1);
    fs.replaceFile('/etcd/member.json', '{"folderId":"a","founding":{"token":"other","founders":[]}}');
    start(1, fs);
    expect(await node(1).membership.renew()).toMatch(/belongs to another etcd cluster/);
    expect(node(1).folder.hasData).toBe(true);
  });
});
