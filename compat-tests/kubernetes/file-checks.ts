/** Checks that start no node. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../brokers.ts';
import { helm, kubernetesSchemas } from '../toolchain.ts';
import { renderUpgrade } from './api-server.ts';
import { CHART, render, renderText } from './chart.ts';

export const SECURED = {
  listeners: { client: { protocol: 'SASL_SSL' } },
  tls: { existingSecret: 'tls' },
  sasl: { existingSecret: 'users', enabledMechanisms: 'PLAIN,SCRAM-SHA-512', client: { users: ['app', 'guest'] } },
  authorization: { enabled: true, superUsers: ['app'] },
};

const EVERYTHING = {
  ...SECURED,
  ...{ replicaCount: 3, brokerRackAssignment: 'zone', podAntiAffinityPreset: 'hard', extraEnvVarsSecret: 's3' },
  image: { registry: 'registry.example', tag: '1', pullSecrets: ['pull'] },
  provisioning: { topics: [{ name: 'orders' }] },
  console: { enabled: true, origin: 'https://kafka.example' },
  tieredStorage: { location: 's3://records/shop' },
  externalAccess: { enabled: true, service: { nodePorts: [30001, 30002, 30003] } },
  metrics: { serviceMonitor: { enabled: true, labels: { release: 'monitoring' } } },
  extraEnvVars: [{ name: 'TZ', value: 'UTC' }],
  serviceAccount: { name: 'records' },
};

const OTHERS = {
  persistence: { enabled: false },
  externalAccess: { enabled: true, service: { type: 'LoadBalancer', loadBalancerNames: ['kafka.example'] } },
};

const MISTAKES: readonly (readonly [values: object, message: RegExp])[] = [
  [{ replicaCount: 2 }, /replicaCount/],
  [{ replicas: 3 }, /'replicas' not allowed/],
  [{ persistence: { size: 'large' } }, /persistence\/size/],
  [{ provisioning: { topics: [{ name: 'a; b' }] } }, /topics\/0\/name/],
  [{ provisioning: { topics: [{ name: 'a', replicationFactor: 3 }] } }, /more replicas than replicaCount/],
  [{ listeners: { client: { protocol: 'SSL' } } }, /tls.existingSecret/],
  [{ tls: { sslClientAuth: 'required' } }, /tls.sslClientAuth needs/],
  [{ sasl: { existingSecret: 'users' } }, /sasl.existingSecret/],
  [{ authorization: { enabled: true } }, /authorization.enabled needs/],
  [{ authorization: { superUsers: ['app'] } }, /superUsers needs/],
  [{ replicaCount: 3, persistence: { enabled: false } }, /needs persistence.enabled/],
  [{ externalAccess: { enabled: true } }, /nodePorts needs an entry/],
  [{ overrideConfiguration: { 'advertised.listeners': 'x' } }, /cannot set advertised.listeners/],
  [{ brokerRackAssignment: 'zone' }, /needs Kubernetes 1.35/],
];

export const fileChecks: Readonly<Record<string, (scratch: string) => Promise<void>>> = {
  async 'helm finds no fault, and the objects fit the schemas of Kubernetes'(scratch) {
    execFileSync(await helm(), ['lint', '--strict', CHART], { stdio: 'pipe' });
    const [python, file] = [await kubernetesSchemas(), join(scratch, 'objects.yaml')];
    const validate = (text: string): { status: number | null; stdout: string } => {
      writeFileSync(file, text);
      return spawnSync(python, ['-m', 'kubernetes_validate', '--strict', '-k', '1.35', file], { encoding: 'utf8' });
    };
    const text = `${await renderText(EVERYTHING)}\n${await renderText(OTHERS)}`;
    const { status, stdout } = validate(text);
    assert.equal(status, 0, stdout);
    assert.match(stdout, /passed for resource statefulset\/ottla/);
    assert.notEqual(validate((await renderText({})).replace('workingDir', 'workDir')).status, 0);
  },

  async 'mistakes in the values are refused by name'() {
    for (const [values, message] of MISTAKES) await assert.rejects(renderText(values, '1.34.0'), message);
  },

  async 'an upgrade between one node and a cluster is refused while the StatefulSet exists'(scratch) {
    const [one, three] = [{}, { replicaCount: 3 }];
    await assert.rejects(renderUpgrade(one, three, scratch), /kubectl delete statefulset -n shop ottla`/);
    await assert.rejects(renderUpgrade({ persistence: { enabled: false } }, three, scratch), /would lose its data/);
    await assert.rejects(renderUpgrade(three, one, scratch), /cannot go below 3/);
    await renderUpgrade(undefined, three, scratch);
    await renderUpgrade(one, one, scratch);
    assert.doesNotMatch(await renderUpgrade(three, { replicaCount: 4 }, scratch), /pre-upgrade/);
    assert.match(await renderUpgrade({ replicaCount: 4 }, three, scratch), /pre-upgrade/);
  },

  async 'a fourth node restarts no other'() {
    const [three, four] = [await render({ replicaCount: 3 }), await render({ replicaCount: 4 })];
    assert.deepEqual(four.StatefulSet.spec.template, three.StatefulSet.spec.template);
  },

  async 'systemd-analyze accepts the unit'(scratch) {
    const verify = (text: string): string => {
      const file = join(scratch, 'ottla.service');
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
