/** What a user does with helm and kubectl, in a namespace that admits only restricted pods. */
import assert from 'node:assert/strict';
import { until } from '../../../test/support/until.ts';
import type { Container, Network } from '../image/containers.ts';
import { CHART } from './chart.ts';
import { api, shell } from './control-plane.ts';
import { Kubelet } from './kubelet.ts';

let namespaces = 0;

export class Release {
  readonly namespace = `shop-${++namespaces}`;
  readonly domain = `ottla-headless.${this.namespace}.svc.cluster.local`;
  readonly kubelet: Kubelet;

  private constructor(network: Network) {
    this.kubelet = new Kubelet(network, this.namespace);
  }

  /** Without a kubelet, the pods never start. */
  static async prepare(network: Network, hasKubelet = true): Promise<Release> {
    const release = new Release(network);
    const [name, labels] = [release.namespace, { 'pod-security.kubernetes.io/enforce': 'restricted' }];
    await api('POST', '/api/v1/namespaces', { metadata: { name, labels } });
    await release.#exists('serviceaccounts/default');
    if (hasKubelet) await release.kubelet.start();
    return release;
  }

  #exists(path: string): Promise<void> {
    const find = () => api('GET', `/api/v1/namespaces/${this.namespace}/${path}`);
    return until(async () => (await find()) !== undefined, `${path} exists`, Infinity, 100);
  }

  helm = (words: string, input?: string): Promise<string> => shell(`helm -n ${this.namespace} ${words}`, input);
  kubectl = (words: string, input?: string): Promise<string> => shell(`kubectl -n ${this.namespace} ${words}`, input);

  upgrade(values: object, flags = '--wait', chart = CHART): Promise<string> {
    return this.helm(`upgrade --install ottla '${chart}' --timeout 10m ${flags} --values -`, JSON.stringify(values));
  }

  async uninstall(): Promise<void> {
    await this.helm('uninstall ottla');
    await this.kubectl('wait pod --selector app.kubernetes.io/component=broker --for delete --timeout 10m');
  }

  /** Expects that helm refuses the upgrade, and runs the commands of its message. */
  async followRefusal(values: object, message: RegExp): Promise<void> {
    const refusal = await this.upgrade(values).then(() => assert.fail('helm has upgraded'), String);
    assert.match(refusal, message);
    for (const [command] of refusal.matchAll(/(?<=`)kubectl [^`]+/g)) await shell(command);
  }

  async putSecret(name: string, stringData: object): Promise<void> {
    const path = `/api/v1/namespaces/${this.namespace}/secrets`;
    await api('DELETE', `${path}/${name}`);
    await api('POST', path, { metadata: { name }, stringData });
  }

  /** Sets the state of pods that no kubelet runs. */
  async setReady(...states: boolean[]): Promise<void> {
    for (const [ordinal, isReady] of states.entries()) {
      await this.#exists(`pods/ottla-${ordinal}`);
      const status = { phase: 'Running', conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] };
      await api('PATCH', `/api/v1/namespaces/${this.namespace}/pods/ottla-${ordinal}/status`, { status });
    }
  }

  pod(suffix: number | string): Container {
    const found = [...this.kubelet.containers].findLast(([name]) => name.startsWith(`ottla-${suffix}`));
    return found?.[1] ?? assert.fail(`there is no pod ottla-${suffix}`);
  }

  /** Deletes the pods together, and waits until their replacements are ready. */
  async replace(ordinals: readonly number[], flags = ''): Promise<void> {
    await this.kubectl(`delete pod ${ordinals.map((ordinal) => `ottla-${ordinal}`).join(' ')} ${flags}`);
    for (const ordinal of ordinals) await this.ready(ordinal);
  }

  async replaceVolume(ordinal: number): Promise<void> {
    await this.kubectl(`delete pvc data-ottla-${ordinal} --wait=false`);
    await this.replace([ordinal], '--force');
  }

  async ready(ordinal: number): Promise<void> {
    await this.#exists(`pods/ottla-${ordinal}`);
    await this.kubectl(`wait pod ottla-${ordinal} --for condition=Ready --timeout 10m`);
  }
}
