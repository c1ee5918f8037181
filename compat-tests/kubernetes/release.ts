/** What Helm, the controller of StatefulSets and the kubelet do with the chart, on the containers of `../image`. */
import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { until } from '../../test/kit/until.ts';
import type { Container, Network } from '../image/containers.ts';
import { NAMESPACE, RELEASE, render, type PodSpec, type Probe, type Rendered, type Variable } from './chart.ts';

export const DOMAIN = `${RELEASE}-headless.${NAMESPACE}.svc.cluster.local`;
export const HOST_IP = '192.0.2.1';

type Files = Readonly<Record<string, string>>;

/** Pods get these if their namespace has such Services. The chart turns that off, but a user's own manifests do not. */
const SERVICE_VARIABLES = Object.fromEntries(
  [RELEASE, `${RELEASE}_console`, 'kafka'].flatMap((service) => [
    [`${service.toUpperCase()}_PORT`, 'tcp://192.0.2.9:9092'],
    [`${service.toUpperCase()}_SERVICE_HOST`, '192.0.2.9'],
  ]),
) as Files;

export class Release {
  /** By ordinal. Each new pod has another address. */
  readonly pods: Container[] = [];
  readonly #network: Network;
  readonly #secrets: Readonly<Record<string, Files>>;
  #rendered: Rendered | undefined;

  constructor(network: Network, secrets: Readonly<Record<string, Files>> = {}) {
    this.#network = network;
    this.#secrets = secrets;
  }

  get #current(): Rendered {
    return this.#rendered ?? assert.fail('the chart is not installed');
  }

  get #template(): PodSpec {
    return this.#current.StatefulSet.spec.template.spec;
  }

  /** `helm upgrade --install --wait`. New pods start together; changed ones are replaced from the highest ordinal down. */
  async upgrade(values: object, afterEachPod: () => Promise<void> = () => Promise.resolve()): Promise<void> {
    const [before, count] = [this.#rendered?.StatefulSet.spec.template, this.pods.length];
    await this.apply(values);
    const { StatefulSet, Job } = this.#current;
    const { replicas, template } = StatefulSet.spec;
    for (let ordinal = count; ordinal < replicas; ordinal++) await this.ready(ordinal);
    for (let ordinal = isDeepStrictEqual(before, template) ? -1 : count - 1; ordinal >= 0; ordinal--) {
      await this.replace([ordinal], 'SIGTERM');
      await afterEachPod();
    }
    if (Job !== undefined) await this.#complete('provisioning', Job.spec.template.spec);
  }

  /** `kubectl apply` of the rendered chart: only starts the missing pods. */
  async apply(values: object): Promise<void> {
    this.#rendered = await render(values);
    const { replicas } = this.#rendered.StatefulSet.spec;
    for (let ordinal = this.pods.length; ordinal < replicas; ordinal++) await this.#create(ordinal);
  }

  /** `kubectl delete statefulset`, which keeps the volumes. */
  async deleteStatefulSet(): Promise<void> {
    await Promise.all(this.pods.map((pod) => pod.stop('SIGTERM')));
    for (const pod of this.pods.splice(0)) this.#network.forget(pod);
  }

  /** Runs a job that helm starts before an upgrade. */
  hook(job: Rendered['Job']): Promise<void> {
    return this.#complete('hook', (job ?? assert.fail('the upgrade has no job')).spec.template.spec);
  }

  /** `helm test` */
  test(): Promise<void> {
    return this.#complete('test', this.#current.Pod.spec);
  }

  /** Deletes the pods together, and waits until their replacements are ready. */
  async replace(
    ordinals: readonly number[],
    signal: 'SIGTERM' | 'SIGKILL',
    volumes: 'kept' | 'deleted' = 'kept',
  ): Promise<void> {
    await Promise.all(
      ordinals.map(async (ordinal) => {
        const pod = this.pod(ordinal);
        const code = await pod.stop(signal);
        if (signal === 'SIGTERM') assert.equal(code, 0, `${pod.name} stops cleanly`);
        this.#network.forget(pod);
        if (volumes === 'deleted') rmSync(this.#volumeOf(pod.hostname), { recursive: true });
      }),
    );
    for (const ordinal of ordinals) await this.#create(ordinal);
    for (const ordinal of ordinals) await this.ready(ordinal);
  }

  pod(ordinal: number): Container {
    return this.pods[ordinal] ?? assert.fail(`there is no pod ${ordinal}`);
  }

  /** Fails if the container ends, where the kubelet would restart it. */
  async ready(ordinal: number): Promise<void> {
    const [pod, [{ readinessProbe, livenessProbe }]] = [this.pod(ordinal), this.#template.containers];
    await until(
      () => (pod.hasEnded ? assert.fail(`${pod.name} has ended`) : this.#passes(pod, readinessProbe)),
      `${pod.name} is ready`,
      Infinity,
      200,
    );
    assert.ok(await this.#passes(pod, livenessProbe));
  }

  async #passes({ address }: Container, probe: Probe | undefined): Promise<boolean> {
    const { path, port } = probe?.httpGet ?? assert.fail('a probe is missing');
    const number = this.#template.containers[0].ports?.find(({ name }) => name === port)?.containerPort;
    const response = await fetch(`http://${address}:${number}${path}`, { signal: AbortSignal.timeout(20_000) }).catch(
      () => undefined,
    );
    return response?.ok === true;
  }

  async #create(ordinal: number): Promise<void> {
    assert.equal(`${this.#current.StatefulSet.spec.serviceName}.${NAMESPACE}.svc.cluster.local`, DOMAIN);
    this.pods[ordinal] = await this.#run(`${RELEASE}-${ordinal}`, this.#template, DOMAIN);
  }

  async #complete(name: string, spec: PodSpec): Promise<void> {
    const pod = await this.#run(name, spec, 'pod.cluster.local');
    assert.equal(await pod.ended, 0, `${name}: ${pod.log}`);
  }

  #run(
    name: string,
    { containers: [container], volumes, securityContext }: PodSpec,
    domain: string,
  ): Promise<Container> {
    const source = (volume: string): string => {
      const found = volumes.find((each) => each.name === volume);
      const folder = found === undefined ? this.#volumeOf(name) : mkdtempSync(join(this.#network.folder, 'volume-'));
      mkdirSync(found === undefined ? join(folder, 'lost+found') : folder, { recursive: true });
      chmodSync(folder, 0o777);
      const files =
        found?.configMap === undefined ? this.#secrets[found?.secret?.secretName ?? ''] : this.#current.ConfigMap.data;
      for (const [file, text] of Object.entries(files ?? {})) writeFileSync(join(folder, file), text);
      return folder;
    };
    const env: Record<string, string> = { ...SERVICE_VARIABLES };
    for (const variable of container.env) env[variable.name] = this.#valueOf(variable, name, env);
    return this.#network.run({
      ...{ names: [], hostname: name, domain, env, entrypoint: container.command, workdir: container.workingDir },
      user: String(securityContext.runAsUser),
      hasReadOnlyRoot: container.securityContext.readOnlyRootFilesystem,
      mounts: container.volumeMounts.map((each) => [source(each.name), each.mountPath]),
    });
  }

  #volumeOf(pod: string): string {
    return join(this.#network.folder, `data-${pod}`);
  }

  #valueOf({ name, value, valueFrom }: Variable, pod: string, earlier: Files): string {
    const fields: Files = {
      'metadata.name': pod,
      'status.hostIP': HOST_IP,
      "metadata.labels['topology.kubernetes.io/zone']": `zone-${pod.at(-1)}`,
    };
    const { name: secret = '', key = '' } = valueFrom?.secretKeyRef ?? {};
    return (
      value?.replace(/\$\((\w+)\)/g, (reference, other: string) => earlier[other] ?? reference) ??
      fields[valueFrom?.fieldRef?.fieldPath ?? ''] ??
      this.#secrets[secret]?.[key] ??
      assert.fail(`${name} has no value`)
    );
  }
}
