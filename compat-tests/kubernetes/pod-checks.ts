/** The life of a release. */
import assert from 'node:assert/strict';
import { issueCertificate } from '../../src/security/authentication/certificates/certificate.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { sh, type Checks } from '../image/compose-checks.ts';
import { renderUpgrade } from './api-server.ts';
import { objectsIn } from './chart.ts';
import { SECURED } from './file-checks.ts';
import { clientOf, Load } from './load.ts';
import { DOMAIN, HOST_IP, Release } from './release.ts';

const TOPICS = {
  provisioning: { topics: [{ name: 'orders', partitions: 6, config: { 'retention.ms': 86_400_000 } }] },
};
const THREE = { replicaCount: 3, overrideConfiguration: { 'offsets.topic.num.partitions': 3 }, ...TOPICS };

/** Also checks the health of the cluster. */
async function assertNothingLost(release: Release, load: Load): Promise<void> {
  await load.advances();
  await load.stop();
  await release.test();
  load.assertStored(await sh(release.pod(0), "ottla consume orders --format '%s\\n'"));
}

function secrets(): { ca: string; all: ConstructorParameters<typeof Release>[1] } {
  const services = { clock: systemClock, random: systemRandom };
  const authority = issueCertificate({ commonName: 'authority', days: 1 }, undefined, services);
  const node = issueCertificate({ commonName: 'node', hosts: [`*.${DOMAIN}`], days: 1 }, authority, services);
  const tls = { 'ca.crt': authority.certificatePem, 'tls.crt': node.certificatePem, 'tls.key': node.keyPem };
  const users = {
    'client-passwords': 'a"$(b)\\,second',
    'inter-broker-password': 'th"ird',
    'controller-password': 'fourth',
  };
  return { ca: authority.certificatePem, all: { tls, users } };
}

export const podChecks: Checks = {
  async 'one node has its topics, its registry and its address for the outside, and keeps records in a new pod'(
    network,
  ) {
    const release = new Release(network);
    await release.upgrade({
      ...TOPICS,
      console: { enabled: true },
      externalAccess: { enabled: true, service: { nodePorts: [30001] } },
    });
    const load = new Load(clientOf(release), 'orders');
    await load.advances();
    await release.replace([0], 'SIGTERM');
    await assertNothingLost(release, load);
    const pod = release.pod(0);
    assert.match(await sh(pod, 'ottla configs get --topic orders retention.ms'), /86400000/);
    assert.match(
      await sh(pod, 'kafka-cluster list-endpoints --bootstrap-server localhost:9095 2>&1 || true'),
      new RegExp(`${HOST_IP}.+30001`),
    );
    assert.equal(await (await fetch(`http://${pod.address}:8081/subjects`)).text(), '[]');
    assert.ok((await fetch(`http://${pod.address}:9021/`)).ok);
    assert.notEqual((await pod.exec('touch', '/etc/kafka/file')).code, 0);
  },

  async 'three nodes with TLS and rights survive an upgrade and a killed pod under load, and each step waits for full ISRs'(
    network,
  ) {
    const { ca, all } = secrets();
    const [release, values] = [new Release(network, all), { ...THREE, ...SECURED, brokerRackAssignment: 'zone' }];
    await release.upgrade(values);
    const load = new Load(
      clientOf(release, { ca, sasl: { mechanism: 'scram-sha-512', username: 'app', password: 'a"$(b)\\' } }),
      'orders',
    );
    await load.advances();
    const guest = clientOf(release, {
      ca,
      sasl: { mechanism: 'plain', username: 'guest', password: 'second' },
    }).admin();
    await guest.connect();
    assert.deepEqual(await guest.listTopics().finally(() => guest.disconnect()), []);
    await release.upgrade({ ...values, podAnnotations: { revision: '2' } }, async () => {
      assert.match(await sh(release.pod(0), 'ottla cluster health'), /zone-2/);
    });
    await release.replace([0], 'SIGKILL');
    await assertNothingLost(release, load);
  },
};

/** Installs one node, lets `grow` make it three, and takes the first volume away. */
async function assertGrows(release: Release, grow: () => Promise<void>): Promise<void> {
  await release.upgrade({ ...THREE, replicaCount: 1 });
  const before = new Load(clientOf(release), 'orders');
  await before.advances();
  await before.stop();
  await sh(release.pod(0), 'ottla groups reset billing --topic orders --to earliest --execute');
  await grow();
  await sh(
    release.pod(0),
    'ottla topics replicate orders --replication-factor 3 --execute && ottla cluster health --wait',
  );
  await release.replace([0], 'SIGKILL', 'deleted');
  await release.test();
  before.assertStored(await sh(release.pod(0), "ottla consume orders --format '%s\\n'"));
  assert.match(await sh(release.pod(0), 'ottla groups describe billing'), /orders/);
}

export const longPodChecks: Checks = {
  async 'one node grows to three after its StatefulSet is deleted'(network) {
    const release = new Release(network);
    await assertGrows(release, async () => {
      await release.deleteStatefulSet();
      await release.upgrade(THREE);
    });
  },

  async 'one node grows to three without helm when its pod is deleted, and does not run alone afterwards'(network) {
    const release = new Release(network);
    await assertGrows(release, async () => {
      await release.apply(THREE);
      await release.pod(1).printed(/voter 0 .* runs without ottla.controller.store/);
      await release.replace([0], 'SIGTERM');
      for (const ordinal of [1, 2]) await release.ready(ordinal);
      await release.deleteStatefulSet();
      await release.apply({ ...THREE, replicaCount: 1 });
      await release.pod(0).printed(/belongs to a cluster whose controllers share a store/);
      await release.deleteStatefulSet();
      await release.upgrade(THREE);
    });
  },

  async 'three nodes survive each deleted volume and a cold start, grow to four, and shrink only after a drain'(
    network,
  ) {
    const release = new Release(network);
    await release.upgrade(THREE);
    const load = new Load(clientOf(release), 'orders');
    for (const ordinal of [0, 1, 2]) {
      await load.advances();
      await release.replace([ordinal], 'SIGKILL', 'deleted');
    }
    await release.replace([0, 1, 2], 'SIGKILL');
    await release.upgrade({ ...THREE, replicaCount: 4 });
    await sh(release.pod(3), 'ottla cluster balance --execute');
    await assertNothingLost(release, load);
    const { Job } = objectsIn(await renderUpgrade({ replicaCount: 4 }, { replicaCount: 3 }, network.folder));
    await assert.rejects(release.hook(Job), /Broker 3 still has \d+ replicas/);
    await sh(release.pod(0), 'ottla cluster drain 3 --execute');
    await release.hook(Job);
  },
};
