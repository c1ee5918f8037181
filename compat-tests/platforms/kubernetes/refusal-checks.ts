/** Checks with the API server and its controllers, in which no pod runs. */
import assert from 'node:assert/strict';
import type { Checks } from '../image/compose-checks.ts';
import { EVERYTHING, OTHERS, render, SECURED } from './chart.ts';
import { Release } from './release.ts';

const THREE = { replicaCount: 3 };
const CHANGED = { ...THREE, overrideConfiguration: { 'log.retention.hours': 72 } };
const TIERED = { tieredStorage: { location: 's3://records' } };

const OBSTACLES: readonly (readonly [values: object, message: RegExp])[] = [
  [{ replicaCount: 1 }, /cannot go below 3/],
  [{ clusterDomain: 'other.local' }, /clusterDomain cannot change/],
  [{ persistence: { size: '9Gi' } }, /kubectl patch pvc .* data-ottla-2 .*"9Gi".*--cascade=orphan/],
  [{ persistence: { size: '8G' } }, /neither shrink nor change their class/],
  [{ persistence: { storageClass: 'fast' } }, /neither shrink nor change their class/],
  [{ fullnameOverride: 'kafka' }, /cannot rename ottla to kafka/],
  [{ fullnameOverride: 'ottla', nameOverride: 'kafka' }, /nameOverride cannot change/],
  [{ tieredStorage: { location: '' } }, /location cannot change from s3:\/\/records/],
  [{ extraEnvVarsSecret: 'variables' }, /extraEnvVarsSecret cannot set KAFKA_NODE_ID/],
  [{ ...SECURED, tls: { existingSecret: 'variables' } }, /the Secret variables .* lacks ca.crt/],
];

export const refusalChecks: Checks = {
  async 'the API server accepts the objects of all values'(network) {
    const release = await Release.prepare(network, false);
    await release.kubectl('create serviceaccount records');
    await release.kubectl('create priorityclass brokers --value 1000');
    const validate = (text: string): Promise<string> =>
      release.kubectl(
        'create --dry-run=server --validate=strict --warnings-as-errors -f -',
        // The API server knows no ServiceMonitor.
        text.replace(/^apiVersion: monitoring[^]*?^---/m, ''),
      );
    const flags = `-n ${release.namespace} --kube-version 1.35.0`;
    assert.match(await validate(await render(EVERYTHING, flags)), /statefulset.apps\/ottla created/);
    const others = await render(OTHERS, flags);
    await validate(others);
    await assert.rejects(validate(others.replace('workingDir', 'workDir')), /workDir/);
  },

  async 'an upgrade stops no second pod, and does not change the protocol between the nodes'(network) {
    const release = await Release.prepare(network, false);
    await release.upgrade(THREE, '');
    await release.setReady(false, true, true);
    await assert.rejects(release.upgrade(CHANGED, ''), /the pod ottla-0 is not ready/);
    await assert.rejects(release.upgrade({ ...THREE, ...SECURED }), /from PLAINTEXT.*kubectl delete statefulset/);
    assert.equal(await release.kubectl('get statefulset ottla -o jsonpath={.metadata.generation}'), '1');
  },
};

export const longRefusalChecks: Checks = {
  async 'each upgrade that a rolling update cannot do is refused'(network) {
    const release = await Release.prepare(network, false);
    const upgrade = (values: object, flags = '') => release.upgrade({ ...TIERED, ...values }, `--no-hooks ${flags}`);
    await release.putSecret('variables', { KAFKA_NODE_ID: '1' });
    await upgrade(THREE);
    await release.setReady(false, false, false);
    await assert.rejects(upgrade(CHANGED), /no pod is ready/);
    await release.setReady(false, true, true);
    await upgrade({ replicaCount: 4, persistence: { size: '8192Mi' } }, '--dry-run=server');
    await release.setReady(true, true, false);
    await upgrade(CHANGED, '--dry-run=server');
    for (const [values, message] of OBSTACLES) await assert.rejects(upgrade({ ...THREE, ...values }), message);
  },

  async 'one node without a volume neither gets one nor grows'(network) {
    const release = await Release.prepare(network, false);
    await release.upgrade({ persistence: { enabled: false } }, '');
    await assert.rejects(release.upgrade(THREE), /persistence.enabled cannot change[^]*would lose its data/);
  },
};
