/** Kubernetes' API server, controllers and scheduler. This process must have namespaces of its own, with which they end. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { openSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { until } from '../../../test/support/until.ts';
import { etcdProgram, helm, kubernetesPrograms } from '../../support/toolchain.ts';

const PROXY = 'http://127.0.0.1:8001';
const MACHINES = 4;
const CONTROLLERS =
  'statefulset,job,serviceaccount,garbagecollector,resourcequota,persistentvolume-binder,pvc-protection';

/** Runs a command line with helm and kubectl on the path. Rejects with its output. */
export async function shell(line: string, input = ''): Promise<string> {
  const running = promisify(execFile)('bash', ['-ec', line]);
  running.child.stdin?.on('error', () => {}).end(input);
  return (await running).stdout;
}

/** Undefined for an object that is gone. */
export async function api<T>(method: string, path: string, body?: object): Promise<T | undefined> {
  const headers = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' };
  const response = await fetch(PROXY + path, { method, headers, ...(body && { body: JSON.stringify(body) }) });
  const text = await response.text();
  if ([404, 409].includes(response.status)) return undefined;
  assert.ok(response.ok, `${method} ${path}: ${text}`);
  return JSON.parse(text) as T;
}

/** Reports the objects of a kind, and each change, until the process ends. */
export async function watch<T>(path: string, onChange: (object: T, isGone: boolean) => void): Promise<void> {
  const { body } = await fetch(`${PROXY}${path}?watch=true&resourceVersion=0&allowWatchBookmarks=true`);
  createInterface(Readable.from(body ?? [])).on('line', (line) => {
    const { type, object } = JSON.parse(line) as { type: string; object: T };
    assert.notEqual(type, 'ERROR', line);
    if (type !== 'BOOKMARK') onChange(object, type === 'DELETED');
  });
}

/** Puts the programs on the path. Their first use downloads them. */
export async function findPrograms(): Promise<void> {
  const folders = [await kubernetesPrograms(), dirname(await helm()), dirname(await etcdProgram())];
  // Fewer collections of garbage shorten the start of these Go programs.
  process.env['GOGC'] = '400';
  process.env['PATH'] = [...folders, process.env['PATH']].join(':');
}

export async function startControlPlane(folder: string): Promise<void> {
  const token = randomUUID();
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  writeFileSync(join(folder, 'key'), privateKey.export({ type: 'sec1', format: 'pem' }));
  writeFileSync(join(folder, 'tokens'), `${token},admin,1,system:masters\n`);
  const config = {
    'current-context': 'own',
    contexts: [{ name: 'own', context: { cluster: 'own', user: 'own' } }],
    users: [{ name: 'own', user: { token } }],
    clusters: [{ name: 'own', cluster: { server: 'https://127.0.0.1:6443', 'insecure-skip-tls-verify': true } }],
  };
  writeFileSync(join(folder, 'kubeconfig'), JSON.stringify(config), { mode: 0o600 });
  Object.assign(process.env, { KUBECONFIG: join(folder, 'kubeconfig'), KUBECACHEDIR: join(folder, 'cache') });

  const start = (line: string): void => {
    const [program = '', ...flags] = line.split(/\s+/);
    const log = join(folder, `${program}.log`);
    // With a session of its own, a program gets its share of a busy machine.
    spawn(program, flags, { cwd: folder, detached: true, stdio: ['ignore', 'ignore', openSync(log, 'w')] }).on(
      'exit',
      () => assert.fail(`${program} has ended: ${readFileSync(log, 'utf8').slice(-2_000)}`),
    );
  };
  const answers = (url: string): Promise<void> =>
    until(async () => (await fetch(url).catch(() => undefined))?.ok === true, `${url} answers`, Infinity, 200);
  start('etcd --data-dir etcd --unsafe-no-fsync');
  await answers('http://127.0.0.1:2379/health');
  // WatchList needs a newer etcd.
  start(`kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certs --token-auth-file tokens
    --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/24
    --service-account-issuer own --service-account-key-file key --service-account-signing-key-file key
    --disable-admission-plugins TaintNodesByCondition --enable-priority-and-fairness=false --feature-gates WatchList=false`);
  start('kubectl proxy');
  await answers(`${PROXY}/readyz`);
  const common = '--kubeconfig kubeconfig --leader-elect=false --secure-port 0';
  start(`kube-controller-manager ${common} --controllers ${CONTROLLERS}`);
  start(`kube-scheduler ${common}`);

  await api('POST', '/apis/storage.k8s.io/v1/storageclasses', {
    metadata: { name: 'folders', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: 'example.com/folders',
    allowVolumeExpansion: true,
  });
  for (let number = 0; number < MACHINES; number++) {
    const name = `machine-${number}`;
    await api('POST', '/api/v1/nodes', {
      metadata: { name, labels: { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': `zone-${number}` } },
      status: { capacity: { cpu: '64', memory: '64Gi', pods: '100' } },
    });
  }
}
