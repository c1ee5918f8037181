/** Checks that need no cluster. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { repository } from '../../support/brokers.ts';
import type { Checks } from '../image/compose-checks.ts';
import { CHART, EVERYTHING, OTHERS, render, SECURED } from './chart.ts';
import { shell } from './control-plane.ts';

/** One message has all mistakes of a file, but those that the schema finds come first. */
const MISTAKES: readonly (readonly [values: object, ...messages: RegExp[]])[] = [
  [
    { persistence: { size: 'large' }, provisioning: { topics: [{ name: 'a; b' }] } },
    /persistence\/size/,
    /topics\/0\/name/,
  ],
  [{ listeners: ['PLAINTEXT://:9092'] }, /remove this list, and write listeners.client.protocol/],
  [
    {
      ...{ replicaCount: 2, replicas: 3, persistence: { enabled: false }, brokerRackAssignment: 'zone' },
      provisioning: { topics: [{ name: 'a', replicationFactor: 3 }] },
      externalAccess: { enabled: true },
    },
    ...[/replicaCount cannot be 2/, /replicas: remove it, or correct the name/, /needs persistence.enabled/],
    ...[/needs Kubernetes 1.35/, /more replicas than replicaCount/, /nodePorts needs an entry/],
  ],
  [
    { tls: { sslClientAuth: 'required' }, sasl: { existingSecret: 'users' }, authorization: { enabled: true } },
    ...[/tls.sslClientAuth needs/, /sasl.existingSecret/, /authorization.enabled needs/],
  ],
  [
    { listeners: { client: { protocol: 'SSL' } }, authorization: { superUsers: ['app'] } },
    ...[/tls.existingSecret/, /superUsers needs/],
  ],
  [
    {
      ...SECURED,
      overrideConfiguration: {
        'advertised.listeners': 'x',
        'super.users': 'User:app',
      },
      metrics: { serviceMonitor: { enabled: true } },
      extraEnvVars: ['KAFKA_CFG_LISTENERS', 'POD_NAME'].map((name) => ({ name, value: '1' })),
    },
    ...[
      /cannot set advertised.listeners/,
      /needs metrics.serviceMonitor.existingSecret/,
      /write authorization.superUsers/,
    ],
    ...[/cannot set KAFKA_CFG_LISTENERS.*externalAccess/, /cannot set POD_NAME/],
  ],
  [
    {
      ...{ resources: { limits: { memory: '200Mi' } }, podSecurityContext: { runAsUser: 0 } },
      ...{
        podLabels: { 'app.kubernetes.io/name': 'kafka' },
        extraVolumeMounts: [{ name: 'jaas', mountPath: '/data' }],
      },
    },
    ...[/requests.memory is 256Mi, which is above its limit/, /needs runAsNonRoot: false/],
    ...[/podLabels cannot set/, /extraVolumes lacks/, /cannot use \/data/],
  ],
];

/** Lines for Bitnami's chart that mean what this one does. */
const BITNAMI = {
  ...{ kraft: { enabled: true }, zookeeper: { enabled: false, replicaCount: 3 }, broker: { replicaCount: 0 } },
  controller: { replicaCount: 1, persistence: { size: '8Gi' }, sidecars: [] },
  listeners: { client: { containerPort: 9092 }, controller: { protocol: 'PLAINTEXT' } },
  ...{ auth: { clientProtocol: 'plaintext' }, metrics: { jmx: { enabled: false } }, deleteTopicEnable: true },
};

const OTHER_BITNAMI = {
  ...{
    controller: { replicaCount: 3, heapOpts: '-Xmx1g', extraConfigYaml: { 'num.partitions': 2 } },
    zookeeper: { enabled: true },
    logRetentionHours: 24,
  },
  ...{ listeners: { interbroker: { protocol: 'SSL' } }, image: { repository: 'bitnamilegacy/kafka' } },
};

const ADVICE = [
  'controller.replicaCount: write replicaCount: 3 instead',
  'controller.heapOpts: remove it',
  'controller.extraConfigYaml: write overrideConfiguration',
  'zookeeper: remove it',
  'logRetentionHours: write log.retention.hours: 24 in overrideConfiguration',
  'listeners.interbroker.protocol: remove it. All listeners have',
  'name an image of Apache Kafka',
];

const pathsOf = (value: unknown, path: string): string[] =>
  value instanceof Object && !Array.isArray(value) && Object.keys(value).length > 0
    ? Object.entries(value).flatMap(([key, inner]) => pathsOf(inner, `${path}${key}.`))
    : [path];

export const fileChecks: Checks = {
  async 'helm finds no fault, and the chart knows exactly the names of values.yaml'() {
    await shell(`helm lint --strict '${CHART}'`);
    const read = (file: string): unknown => parse(readFileSync(join(CHART, file), 'utf8'));
    const paths = pathsOf(read('values.yaml'), '');
    for (const name of (read('files/names.yaml') as { own: string }).own.split(' '))
      assert.ok(
        paths.some((path) => path.startsWith(`${name}.`)),
        name,
      );
  },

  async 'mistakes in the values are refused by name'() {
    for (const [values, ...messages] of MISTAKES) {
      const refusal = await render(values, '--kube-version 1.34.0').then(() => 'accepted', String);
      for (const message of messages) assert.match(refusal, message);
    }
  },

  async "lines for Bitnami's chart change nothing, or one message says what to write for each"() {
    assert.equal(await render(BITNAMI), await render({}));
    const refusal = await render(OTHER_BITNAMI).catch(String);
    for (const advice of ADVICE) assert.ok(refusal.includes(advice), advice);
  },

  async "a file that may rely on the defaults of Bitnami's chart is told how ours differ"() {
    const notesOf = (values: object): Promise<string> =>
      shell(`helm install ottla '${CHART}' --dry-run=client --values -`, JSON.stringify(values)).catch(String);
    const cases: [values: object, nodes: boolean, sasl: boolean][] = [
      [{ heapOpts: '-Xmx1g' }, true, true],
      [{ kraft: { enabled: true } }, true, true],
      [{ heapOpts: '-Xmx1g', replicaCount: 3 }, false, true],
      [BITNAMI, false, false],
      [{ enabled: true, persistence: { size: '1Gi' } }, false, false],
    ];
    for (const [values, ...expected] of cases) {
      const text = await notesOf(values);
      assert.deepEqual([text.includes('three by default'), text.includes('SASL by default')], expected, text);
    }
  },

  async 'the values that every chart has reach the objects'() {
    const text = await render(EVERYTHING);
    const nodes = /^kind: StatefulSet[^]*?^---/m.exec(text)?.[0] ?? '';
    const parts = ['mirror.example/', '"mirror"', '"retained"', '"team"', '"owner"', '"brokers"', '"disk"', '"/jaas"'];
    for (const part of [...parts, 'podAntiAffinity', 'runAsUser']) assert.ok(nodes.includes(part), part);
    assert.match(text, /targetLabel: instance/);
    const others = await render(OTHERS, '--kube-version 1.35.0 --api-versions security.openshift.io/v1');
    assert.match(others, /ottla@sha256:0{64}"/);
    assert.doesNotMatch(others, /runAsUser|runAsGroup|"fsGroup"/);
  },

  async 'systemd-analyze accepts the unit'({ folder }) {
    const verify = (text: string): string => {
      const file = join(folder, 'ottla.service');
      // It looks for the program.
      writeFileSync(file, text.replace('/usr/local/bin/ottla', process.execPath));
      const { status, stderr, error } = spawnSync('systemd-analyze', ['verify', file], { encoding: 'utf8' });
      assert.ifError(error);
      return `${status} ${stderr
        .split('\n')
        .filter((line) => line.includes('ottla'))
        .join()}`;
    };
    const unit = readFileSync(join(repository, 'systemd/ottla.service'), 'utf8');
    assert.equal(verify(unit), '0 ');
    assert.match(verify(unit.replace('Restart=', 'Restarts=')), /Restarts/);
  },
};
