/** As much of the API of Kubernetes as helm needs to find one StatefulSet. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { NAMESPACE, RELEASE, render, renderText } from './chart.ts';

const group = (name: string) => ({ name, versions: [{ groupVersion: `${name}/v1`, version: 'v1' }] });

const resources = (groupVersion: string, ...kinds: string[]) => ({
  kind: 'APIResourceList',
  groupVersion,
  resources: kinds.map((kind) => ({ name: `${kind.toLowerCase()}s`, kind, namespaced: true, verbs: ['get'] })),
});

/** Renders `values` while the StatefulSet of `installed` exists. Rejects with helm's message. */
export async function renderUpgrade(installed: object | undefined, values: object, scratch: string): Promise<string> {
  const objects: Record<string, object | undefined> = {
    '/version': { major: '1', minor: '35', gitVersion: 'v1.35.0' },
    '/api': { kind: 'APIVersions', versions: ['v1'] },
    '/apis': { kind: 'APIGroupList', groups: ['apps', 'policy'].map(group) },
    '/api/v1': resources('v1', 'Service', 'ConfigMap'),
    '/apis/apps/v1': resources('apps/v1', 'StatefulSet'),
    '/apis/policy/v1': resources('policy/v1', 'PodDisruptionBudget'),
    [`/apis/apps/v1/namespaces/${NAMESPACE}/statefulsets/${RELEASE}`]:
      installed && (await render(installed)).StatefulSet,
  };
  const server = createServer(({ url = '' }, response) => {
    const found = objects[url.replace(/\?.*/, '')];
    response.writeHead(found === undefined ? 404 : 200, { 'content-type': 'application/json' });
    response.end(
      JSON.stringify(found ?? { kind: 'Status', apiVersion: 'v1', status: 'Failure', reason: 'NotFound', code: 404 }),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const file = join(scratch, 'kubeconfig');
  const cluster = { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
  const contexts = [{ name: 'own', context: { cluster: 'own' } }];
  writeFileSync(file, JSON.stringify({ 'current-context': 'own', contexts, clusters: [{ name: 'own', cluster }] }));
  try {
    return await renderText(values, undefined, {
      flags: ['--dry-run=server', '--disable-openapi-validation', '--take-ownership', '--kubeconfig', file],
      env: { KUBECACHEDIR: scratch },
    });
  } finally {
    server.close();
  }
}
