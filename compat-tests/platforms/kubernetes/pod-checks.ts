/** The life of a release. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { issueCertificate } from '../../../src/security/authentication/certificates/certificate.ts';
import { systemClock, systemRandom } from '../../../src/base/index.ts';
import { until } from '../../../test/support/until.ts';
import { repository } from '../../support/brokers.ts';
import { assertServes } from '../image/clients.ts';
import { sh, type Checks } from '../image/compose-checks.ts';
import { CHART, releasedChart, render, SECURED } from './chart.ts';
import { HOST_IP } from './kubelet.ts';
import { clientOf, Load } from './load.ts';
import { Release } from './release.ts';

const TOPICS = {
  provisioning: { topics: [{ name: 'orders', partitions: 6, config: { 'retention.ms': 86_400_000 } }] },
};
const THREE = { replicaCount: 3, overrideConfiguration: { 'offsets.topic.num.partitions': 3 }, ...TOPICS };
const ONE = { ...THREE, replicaCount: 1 };
const CHANGE = { podAnnotations: { revision: '2' } };

/** The released chart ignored the class, and its nodes ran with all these variables. */
const RELEASED_VALUES = {
  global: { storageClass: 'fast' },
  image: { tag: '1-debian-12' },
  resources: { limits: { memory: '1e9' } },
  overrideConfiguration: { 'num.partitions': 2 },
  extraEnvVars: [
    { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
    { name: 'KAFKA_CFG_NUM_PARTITIONS', value: '3' },
    { name: 'KAFKA_CFG_CONTROLLER_LISTENER_NAMES', value: 'CONTROLLER' },
    { name: 'OTTLA_METRICS_LISTENER', value: '0.0.0.0:9404' },
    { name: 'OTTLA_SCHEMA_REGISTRY_LISTENER', value: ':8082' },
  ],
};

const APP = { mechanism: 'scram-sha-512', username: 'app', password: 'a"$(b)\\' } as const;
const USERS = {
  'client-passwords': `${APP.password},second`,
  'inter-broker-password': 'th"ird',
  'controller-password': 'fourth',
};

/** Also checks the health of the cluster. */
async function assertNothingLost(release: Release, load: Load): Promise<void> {
  await load.stop();
  await release.helm('test ottla --timeout 10m');
  load.assertStored(await sh(release.pod(0), "ottla consume orders --format '%s\\n'"));
}

async function startLoad(release: Release, security?: Parameters<typeof clientOf>[1]): Promise<Load> {
  const load = new Load(clientOf(release, security), 'orders');
  await load.advances();
  return load;
}

/** Returns the certificate of a new authority. */
async function putSecrets(release: Release): Promise<string> {
  const services = { clock: systemClock, random: systemRandom };
  const authority = issueCertificate({ commonName: 'authority', days: 1 }, undefined, services);
  const node = issueCertificate({ commonName: 'node', hosts: [`*.${release.domain}`], days: 1 }, authority, services);
  const ca = authority.certificatePem;
  await release.putSecret('tls', { 'ca.crt': ca, 'tls.crt': node.certificatePem, 'tls.key': node.keyPem });
  await release.putSecret('users', USERS);
  return ca;
}

async function assertOneAtATime({ kubelet }: Release, change: () => Promise<unknown>): Promise<void> {
  kubelet.mostUnready = 0;
  await change();
  assert.equal(kubelet.mostUnready, 1);
  assert.deepEqual(kubelet.faults, []);
}

export const podChecks: Checks = {
  async 'three nodes with TLS and rights survive an upgrade and a killed pod under load'(network) {
    const release = await Release.prepare(network);
    const [ca, values] = [await putSecrets(release), { ...THREE, ...SECURED, podAntiAffinityPreset: 'hard' }];
    await release.upgrade(values);
    const load = await startLoad(release, { ca, sasl: APP });
    const guest = clientOf(release, {
      ca,
      sasl: { mechanism: 'plain', username: 'guest', password: 'second' },
    }).admin();
    await guest.connect();
    assert.deepEqual(await guest.listTopics().finally(() => guest.disconnect()), []);
    await assertOneAtATime(release, () => release.upgrade({ ...values, ...CHANGE, provisioning: {} }));
    await release.replace([0], '--force');
    await load.advances();
    await assertNothingLost(release, load);
  },

  async 'one node runs as any user under a quota, has its topics, its registry and its address for the outside, and keeps records in a new pod'(
    network,
  ) {
    const release = await Release.prepare(network);
    await release.kubectl('create quota limits --hard limits.cpu=8,limits.memory=8Gi');
    await release.upgrade({
      ...TOPICS,
      global: { compatibility: { openshift: { adaptSecurityContext: 'force' } } },
      resources: { limits: { cpu: 2, memory: '1Gi' } },
      console: { enabled: true },
      proxy: { enabled: true },
      externalAccess: { enabled: true, service: { nodePorts: [30001] } },
    });
    const load = await startLoad(release);
    await assertOneAtATime(release, () => release.replace([0]));
    await load.advances();
    await assertNothingLost(release, load);
    const pod = release.pod(0);
    assert.match(await sh(pod, 'ottla configs get --topic orders retention.ms'), /86400000/);
    assert.match(
      await sh(pod, 'kafka-cluster list-endpoints --bootstrap-server localhost:9095 2>&1 || true'),
      new RegExp(`${HOST_IP}.+30001`),
    );
    assert.equal(await (await fetch(`http://${pod.address}:8081/subjects`)).text(), '[]');
    assert.ok((await fetch(`http://${pod.address}:9021/`)).ok);
    const instance = await fetch(`http://${pod.address}:8082/consumers/g`, { method: 'POST' });
    assert.match(await instance.text(), /"http:\/\/[\w-]+-0\.[\w-]+-headless\.[\w.-]+:8082\/consumers\/g\//);
    assert.notEqual((await pod.exec('touch', '/etc/kafka/file')).code, 0);
  },
};

/** Lets `grow` make three nodes of one, and takes the first volume away. */
async function assertGrows(release: Release, grow: () => Promise<void>): Promise<void> {
  await release.upgrade(ONE);
  const load = await startLoad(release);
  await load.stop();
  await sh(release.pod(0), 'ottla groups reset billing --topic orders --to earliest --execute');
  await grow();
  await sh(
    release.pod(0),
    'ottla topics replicate orders --replication-factor 3 --execute && ottla cluster health --wait',
  );
  await release.replaceVolume(0);
  await assertNothingLost(release, load);
  assert.match(await sh(release.pod(0), 'ottla groups describe billing'), /orders/);
}

async function assertCheckRefuses(release: Release, values: object, message: RegExp): Promise<void> {
  await assert.rejects(release.upgrade(values), /pre-upgrade hooks failed/);
  assert.match(release.pod('check').log, message);
}

export const longPodChecks: Checks = {
  async 'with the first commands of the manual, a client on the laptop reaches the node'(network) {
    const release = await Release.prepare(network);
    const page = readFileSync(`${repository}/docs/operating/kubernetes.md`, 'utf8');
    const [, words = '', outside, inside] = /^helm ([^]*?)\nkubectl port-forward ottla-0 (\d+):(\d+)/m.exec(page) ?? [];
    await release.helm(words.replace('charts/ottla', `'${CHART}'`));
    await release.pod(0).publish(Number(outside), Number(inside));
    await assertServes(Number(outside));
  },

  async 'a cluster of the released chart is upgraded with its values and rolled back, and no write fails'(network) {
    const release = await Release.prepare(network);
    await release.upgrade(THREE, '--wait', await releasedChart(network.folder));
    const load = await startLoad(release);
    await assertOneAtATime(release, () => release.upgrade(CHANGE, '--wait --reuse-values'));
    await assertOneAtATime(release, () => release.helm('rollback ottla --wait --timeout 10m'));
    await assertNothingLost(release, load);
    assert.deepEqual(load.failures, []);
  },

  async 'values that worked with the released chart still work, and keep their effect'(network) {
    const release = await Release.prepare(network);
    // As in Helm 3. A server-side apply refuses two variables of one name.
    await release.upgrade(RELEASED_VALUES, '--wait --server-side=false', await releasedChart(network.folder));
    const notes = await release.upgrade(RELEASED_VALUES);
    assert.match(notes, /the volumes keep the default storage class/);
    assert.match(notes, /KAFKA_CFG_NUM_PARTITIONS in extraEnvVars replaces num.partitions/);
    assert.equal(await (await fetch(`http://${release.pod(0).address}:8082/subjects`)).text(), '[]');
  },

  async 'TLS and SASL are turned on by the steps in the refusal, and new Secrets of the nodes are refused'(network) {
    const release = await Release.prepare(network);
    await putSecrets(release);
    await release.upgrade(THREE);
    const load = await startLoad(release);
    await load.stop();
    const secured = { ...THREE, ...SECURED };
    await release.followRefusal(secured, /protocol cannot change from PLAINTEXT/);
    await release.upgrade(secured);
    for (const key of ['inter-broker-password', 'controller-password']) {
      await release.putSecret('users', { ...USERS, [key]: 'other' });
      await assertCheckRefuses(release, { ...secured, ...CHANGE }, /could not sign in[^]*kubectl delete statefulset/);
    }
    await putSecrets(release);
    await assertCheckRefuses(release, { ...secured, ...CHANGE }, /could not sign in[^]*certificate/);
    await release.kubectl('delete statefulset ottla --cascade=foreground');
    await release.upgrade({ ...secured, ...CHANGE });
    await assertNothingLost(release, load);
  },

  async 'a wrong config stops no pod, volumes grow without a restart, and a broken pod is repaired first'(network) {
    const release = await Release.prepare(network);
    await release.upgrade(THREE);
    const load = await startLoad(release);
    const before = [0, 1, 2].map((ordinal) => release.pod(ordinal));
    const wrong = { ...THREE, overrideConfiguration: { 'log.retention.hours': 'long' } };
    await assertCheckRefuses(release, wrong, /would not start[^]*log.retention.hours/);
    const larger = { ...THREE, persistence: { size: '20Gi' } };
    await release.followRefusal(larger, /cannot grow from 8Gi/);
    await release.upgrade(larger);
    assert.equal(await release.kubectl('get pvc -o jsonpath={..requests.storage}'), '20Gi 20Gi 20Gi');
    assert.ok(before.every(({ hasEnded }) => !hasEnded));

    await sh(release.pod(0), 'chmod 0 /data/ottla');
    await release.pod(0).stop('SIGKILL');
    await until(() => release.kubelet.faults.length > 1, 'the first pod fails to start', Infinity);
    const repair = { ...larger, ...CHANGE };
    await assert.rejects(release.upgrade(repair), /the pod ottla-0 is not ready/);
    await release.upgrade({ ...repair, updateStrategy: { type: 'OnDelete' }, provisioning: {} }, '');
    await release.replaceVolume(0);
    release.kubelet.faults.length = 0;
    await assertOneAtATime(release, () => release.upgrade(repair));
    await assertNothingLost(release, load);
  },

  async 'one node grows to three by the steps in the refusal, and a new release says what to do with its volumes'(
    network,
  ) {
    const release = await Release.prepare(network);
    await assertGrows(release, async () => {
      await release.followRefusal(THREE, /cannot grow from 1/);
      await release.upgrade(THREE);
    });
    await release.uninstall();
    assert.match(await release.upgrade(THREE), /goes on with the data of a former one/);
    await release.uninstall();
    await release.followRefusal({}, /belong to a former cluster/);
    assert.doesNotMatch(await release.upgrade({}), /former/);
    assert.doesNotMatch(await sh(release.pod(0), 'ottla topics list'), /orders/);
  },

  async 'one node grows to three zones without helm when its pod is deleted, and does not run alone afterwards'(
    network,
  ) {
    const release = await Release.prepare(network);
    const apply = async (values: object): Promise<string> =>
      release.kubectl('apply -f -', await render(values, `-n ${release.namespace} --no-hooks --kube-version 1.35.0`));
    const printed = (pattern: RegExp): Promise<void> =>
      until(() => [...release.kubelet.containers.values()].some(({ log }) => pattern.test(log)), undefined, Infinity);
    const zones = { ...THREE, brokerRackAssignment: 'zone' };
    await assertGrows(release, async () => {
      await apply(zones);
      await printed(/voter 0 .* runs without ottla.controller.store/);
      await release.replace([0]);
      for (const ordinal of [1, 2]) await release.ready(ordinal);
      assert.match(await sh(release.pod(0), 'ottla cluster health --wait'), /zone-2/);
      await release.kubectl('delete statefulset ottla --cascade=foreground');
      await apply(ONE);
      await printed(/belongs to a former cluster[^]*delete the claims/);
      await release.kubectl('delete statefulset ottla --cascade=foreground');
      await apply(zones);
      for (const ordinal of [0, 1, 2]) await release.ready(ordinal);
    });
  },

  async 'three nodes survive each deleted volume and a cold start, grow to four, and shrink only after a drain'(
    network,
  ) {
    const release = await Release.prepare(network);
    await release.upgrade(THREE);
    const load = await startLoad(release);
    for (const ordinal of [0, 1, 2]) {
      await release.replaceVolume(ordinal);
      await load.advances();
    }
    await release.replace([0, 1, 2], '--force');
    const first = release.pod(0);
    await release.upgrade({ ...THREE, replicaCount: 4 });
    await sh(release.pod(3), 'ottla cluster balance --execute');
    await load.advances();
    await assertNothingLost(release, load);
    await assert.rejects(release.upgrade(THREE), /pre-upgrade hooks failed/);
    assert.match(release.pod('drained').log, /Broker 3 still has \d+ replicas/);
    await sh(release.pod(0), 'ottla cluster drain 3 --execute');
    await release.upgrade({ ...THREE, provisioning: {} });
    assert.ok(!first.hasEnded);
  },
};
