/** The client for etcd, opened from configs as a node opens it. */
import assert from 'node:assert/strict';
import { RecordingLogger, systemClock, systemRandom, type Clock } from '../../../src/base/index.ts';
import { openControllerStore } from '../../../src/broker/controller-store.ts';
import { BrokerConfig, readControllerStore } from '../../../src/config/index.ts';
import { connectTcp } from '../../../src/adapters/network/index.ts';
import type { QuorumStore } from '../../../src/adapters/quorum-store/index.ts';
import { entryOf, headWrite, LIMIT_MS, quorumStoreChecks, written } from '../../../test/support/quorum-store-checks.ts';
import { until } from '../../../test/support/until.ts';
import type { Tally } from '../../support/tally.ts';
import { EtcdCluster } from './etcd-cluster.ts';
import { writeKeys } from './keys.ts';
import { BRIDGE_ADDRESS } from './network.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');

async function open(url: string, more: Record<string, string> = {}, clock: Clock = systemClock): Promise<QuorumStore> {
  const name = 'ottla.controller.store';
  const given = new Map([[name, url], ...Object.entries(more).map(([end, text]) => [`${name}.${end}`, text] as const)]);
  const { settings, problems } = readControllerStore(given);
  const services = {
    config: BrokerConfig.from(new Map()).config,
    voters: [],
    connect: connectTcp,
    random: systemRandom,
  };
  const logger = new RecordingLogger();
  return (await openControllerStore(settings ?? assert.fail(problems[0]?.message), { ...services, clock, logger }))
    .store;
}

const untilRead = (store: QuorumStore): Promise<void> =>
  until(async () => (await store.get('head', LIMIT_MS)).kind === 'read', `a response of ${store.name}`);

async function reasonOf(store: QuorumStore): Promise<string> {
  const result = await store.get('head', LIMIT_MS);
  return result.kind === 'unavailable' ? result.reason : 'it is available';
}

export async function checkEtcdClient(tally: Tally, scratch: string): Promise<void> {
  await Promise.all([checkThreeMembers(tally, scratch), checkTls(tally, scratch), checkUsers(tally, scratch)]);
}

async function checkThreeMembers(tally: Tally, scratch: string): Promise<void> {
  // No election may begin on a busy machine, because it would fail the calls.
  const etcd = await EtcdCluster.start(scratch, 3, ['--pre-vote', '--election-timeout=3000']);
  const [one, , other] = etcd.hosts.split(',');
  for (const at of [0, 1, 2]) await etcd.post('kv/range', { key: base64('head') }, at);
  for (const [at, [name, check]] of Object.entries(quorumStoreChecks).entries())
    await tally.check(`etcd: ${name}`, async () =>
      check(await open(`etcd://${one}/${at}`), await open(`etcd://${other}/${at}`)),
    );

  await tally.check('etcd: history is compacted to the revision of five minutes ago', async () => {
    let aheadMs = 0;
    const store = await open(
      `etcd://${one}/history`,
      {},
      { ...systemClock, elapsed: () => systemClock.elapsed() + aheadMs },
    );
    const first = await written(store, headWrite(undefined, 'a'));
    aheadMs = 5 * 60_000;
    await written(store, headWrite(first, 'b'));
    const read = async (revision: number): Promise<string> =>
      (
        await fetch(`http://${one}/v3/kv/range`, { method: 'POST', body: JSON.stringify({ key: 'YQ==', revision }) })
      ).text();
    await until(async () => (await read(first.revision - 1)).includes('compacted'), 'the compaction');
    assert.doesNotMatch(await read(first.revision), /compacted/);
  });

  await tally.check('etcd: a frozen member holds no read and one write, a killed member neither', async () => {
    const statuses = await Promise.all([0, 1, 2].map((at) => etcd.post('maintenance/status', {}, at)));
    const at = (statuses as { leader: string; header: { member_id: string } }[]).findIndex(
      ({ leader, header }) => leader !== header.member_id,
    );
    const url = `etcd://${BRIDGE_ADDRESS}:${etcd.ports[at]},${etcd.hosts
      .split(',')
      .filter((_, each) => each !== at)
      .join()}/frozen`;
    const [reader, writer, later] = await Promise.all([open(url), open(url), open(url)]);
    await untilRead(writer);
    etcd.members[at]?.signal('SIGSTOP');
    assert.equal((await reader.get('head', 4_000)).kind, 'read');
    assert.equal((await writer.write(headWrite(undefined, 'a'), 200)).kind, 'unknown');
    const head = await written(writer, headWrite(undefined, 'b'));
    await etcd.members[at]?.kill();
    await written(later, headWrite(head, 'c'));
  });
  await etcd.wipe();
}

async function checkTls(tally: Tally, scratch: string): Promise<void> {
  const { ca, cert, key } = writeKeys(scratch);
  const flags = [`--cert-file=${cert}`, `--key-file=${key}`, `--trusted-ca-file=${ca}`, '--client-cert-auth'];
  const etcd = await EtcdCluster.start(scratch, 1, flags);
  await tally.check('etcd: TLS with a client certificate works, and each mistake has a reason', async () => {
    const url = `etcds://${etcd.hosts}`;
    const own = { 'ssl.certificate.location': cert, 'ssl.key.location': key };
    const store = await open(url, { ...own, 'ssl.ca.location': ca });
    await untilRead(store);
    await written(store, headWrite(undefined, 'a'));
    assert.match(await reasonOf(await open(url, own)), /unable to verify|self.signed/);
    assert.match(await reasonOf(await open(url, { 'ssl.ca.location': ca })), /certificate|ECONNRESET|EPIPE|hang up/);
    assert.match(await reasonOf(await open(`etcd://${etcd.hosts}`)), /^etcd at /);
    await assert.rejects(open(url, { 'ssl.ca.location': `${ca}.gone` }), /ssl.ca.location .* cannot be read: ENOENT/);
    await assert.rejects(open(url, { ...own, 'ssl.key.location': cert }), /has no private key in PEM/);
  });
  await etcd.wipe();
}

async function checkUsers(tally: Tally, scratch: string): Promise<void> {
  const etcd = await EtcdCluster.start(scratch, 1, ['--bcrypt-cost=4']);
  await tally.check('etcd: a user needs only its prefix, and signs in again when it must', async () => {
    const url = `etcd://${etcd.hosts}/own`;
    const login = { user: 'ottla', password: 'secret' };
    const store = await open(url, login);
    await untilRead(store);
    for (const name of ['root', 'ottla']) {
      await etcd.post('auth/user/add', { name, password: 'secret' });
      await etcd.post('auth/role/add', { name });
      await etcd.post('auth/user/grant', { user: name, role: name });
    }
    const perm = { permType: 'READWRITE', key: base64('/own/'), range_end: base64('/own0') };
    await etcd.post('auth/role/grant', { name: 'ottla', perm });
    await etcd.post('auth/enable', {});
    const head = await written(store, headWrite(undefined, 'a'));
    await etcd.members[0]?.kill();
    etcd.members[0]?.start();
    await untilRead(store);
    assert.deepEqual(await entryOf(store, 'head'), { key: 'head', ...head });
    assert.deepEqual(
      { ...(await store.figures?.(LIMIT_MS)), sizeBytes: 0 },
      { members: 1, hasLeader: true, sizeBytes: 0, quotaBytes: 2 ** 31 },
    );
    assert.match(await reasonOf(await open(url)), /user name is empty/);
    assert.match(await reasonOf(await open(url, { ...login, password: 'wrong' })), /authentication failed/);
    const foreign = await open(`etcd://${etcd.hosts}/other`, login);
    assert.equal((await foreign.write(headWrite(undefined, 'a'), LIMIT_MS)).kind, 'unavailable');
  });
  await etcd.wipe();
}
