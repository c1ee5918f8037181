/** Stands in for the kubelet, the name server and the volumes of one namespace, on the containers of `../image`. */
import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Container, Network } from '../image/containers.ts';
import { api, watch } from './control-plane.ts';

export const HOST_IP = '192.0.2.1';

type Texts = Readonly<Record<string, string>>;

interface Metadata {
  readonly name: string;
  readonly uid: string;
  readonly labels: Texts;
  readonly deletionTimestamp?: string;
  readonly deletionGracePeriodSeconds?: number;
}

interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string };
  readonly periodSeconds: number;
  readonly timeoutSeconds: number;
  readonly failureThreshold: number;
}

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { fieldRef?: { fieldPath: string }; secretKeyRef?: { name: string; key: string } };
}

interface Volume {
  readonly name: string;
  readonly configMap?: { readonly name: string };
  readonly secret?: { readonly secretName: string };
  readonly persistentVolumeClaim?: { readonly claimName: string };
}

interface Pod {
  readonly metadata: Metadata;
  readonly spec: {
    readonly nodeName?: string;
    readonly subdomain?: string;
    readonly restartPolicy: string;
    readonly securityContext: { readonly runAsUser?: number };
    readonly volumes: readonly Volume[];
    readonly containers: readonly [
      Partial<Record<`${'startup' | 'liveness' | 'readiness'}Probe`, Probe>> & {
        readonly command: readonly string[];
        readonly workingDir: string;
        readonly env: readonly Variable[];
        readonly securityContext: { readonly readOnlyRootFilesystem: boolean };
        readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
        readonly ports?: readonly { readonly name: string; readonly containerPort: number }[];
      },
    ];
  };
}

interface Claim {
  readonly metadata: Metadata;
  readonly spec: { readonly resources: { readonly requests: Texts } };
}

/** The user that OpenShift would choose. */
const ANY_USER = 1_000_680_000;

export class Kubelet {
  /** The last container of each pod, by its name. */
  readonly containers = new Map<string, Container>();
  /** One line for each container of a node that ended by itself, failed its probe, or did not stop cleanly. */
  readonly faults: string[] = [];
  /** The largest number of nodes that were not ready together, since a check has reset it. */
  mostUnready = 0;
  readonly #unready = new Set<string>();
  /** By uid. */
  readonly #pods = new Map<string, { readonly deleted: AbortController; graceMs: number }>();
  /** By name. A forced deletion does not wait for the container. */
  readonly #lives = new Map<string, Promise<void>>();
  readonly #network: Network;
  readonly #namespace: string;
  readonly #path: string;

  constructor(network: Network, namespace: string) {
    [this.#network, this.#namespace, this.#path] = [network, namespace, `/api/v1/namespaces/${namespace}`];
  }

  async start(): Promise<void> {
    await watch<Claim>(`${this.#path}/persistentvolumeclaims`, (claim) => void this.#provide(claim));
    await watch<Pod>(`${this.#path}/pods`, (pod, isGone) => {
      const { name, uid, deletionTimestamp, deletionGracePeriodSeconds = 0 } = pod.metadata;
      if (pod.spec.nodeName === undefined) return;
      const state = this.#pods.get(uid) ?? { deleted: new AbortController(), graceMs: 0 };
      if (!this.#pods.has(uid)) {
        const before = this.#lives.get(name) ?? Promise.resolve();
        this.#lives.set(
          name,
          // The end of a check may kill a container that is just starting.
          before
            .then(() => this.#live(pod, state))
            .catch((error: unknown) => assert.ifError(this.#network.isClosed ? undefined : error)),
        );
      }
      this.#pods.set(uid, state);
      if (!isGone && deletionTimestamp === undefined) return;
      state.graceMs = deletionGracePeriodSeconds * 1_000;
      state.deleted.abort();
    });
  }

  #provide({ metadata: { name, uid }, spec }: Claim): Promise<unknown> {
    return api('POST', '/api/v1/persistentvolumes', {
      metadata: { name: uid },
      spec: {
        ...{ storageClassName: 'folders', capacity: spec.resources.requests, accessModes: ['ReadWriteOnce'] },
        ...{ hostPath: { path: `/${uid}` }, claimRef: { namespace: this.#namespace, name, uid } },
      },
    });
  }

  async #live(pod: Pod, state: { readonly deleted: AbortController; readonly graceMs: number }): Promise<void> {
    const [{ name, uid }, { signal }] = [pod.metadata, state.deleted];
    const deleted = new Promise((resolve) => signal.addEventListener('abort', resolve));
    while (!signal.aborted && !this.#network.isClosed) {
      const container = await this.#run(pod);
      this.containers.set(name, container);
      await this.#report(pod, 'Running', false);
      const hangs = this.#probe(pod, container, signal);
      const reason = await Promise.race([container.ended, hangs, deleted]);
      if (pod.spec.restartPolicy === 'Never' && container.hasEnded) {
        await this.#report(pod, reason === 0 ? 'Succeeded' : 'Failed', false);
        await deleted;
        break;
      }
      await this.#report(pod, 'Running', false);
      const isGraceful = reason instanceof Event && state.graceMs > 0;
      const timer = setTimeout(() => void container.stop('SIGKILL'), isGraceful ? state.graceMs : 0);
      const code = await (isGraceful ? container.stop('SIGTERM') : container.ended);
      clearTimeout(timer);
      this.#network.forget(container);
      if (reason instanceof Event && (code === 0 || !isGraceful)) break;
      this.faults.push(
        `${name} ended with ${reason === 'hangs' ? 'a failed probe' : code}: ${container.log.slice(-300)}`,
      );
      await Promise.race([pause(2_000), deleted]);
    }
    if (signal.aborted)
      await api('DELETE', `${this.#path}/pods/${name}`, { gracePeriodSeconds: 0, preconditions: { uid } });
  }

  /** Reports the readiness. Resolves only if the liveness probe fails. */
  async #probe(pod: Pod, container: Container, signal: AbortSignal): Promise<'hangs'> {
    const [{ startupProbe, livenessProbe, readinessProbe, ports }] = pod.spec.containers;
    const isOver = (): boolean => container.hasEnded || signal.aborted;
    const passes = async ({ httpGet, timeoutSeconds }: Probe): Promise<boolean> => {
      const port = ports?.find(({ name }) => name === httpGet.port)?.containerPort;
      const options = { signal: AbortSignal.timeout(timeoutSeconds * 1_000) };
      return (await fetch(`http://${container.address}:${port}${httpGet.path}`, options).catch(() => {}))?.ok === true;
    };
    // A probe that has not passed yet is repeated sooner than its period, which only saves time.
    const follow = async (probe: Probe, onChange: (isGood: boolean) => unknown): Promise<void> => {
      for (let isGood = false, failures = 0; !isOver(); await pause(isGood ? probe.periodSeconds * 1_000 : 200)) {
        failures = (await passes(probe)) ? 0 : failures + 1;
        const next: boolean = failures === 0 || (isGood && failures < probe.failureThreshold);
        if (next !== isGood && !isOver()) await onChange((isGood = next));
      }
    };
    while (startupProbe !== undefined && !isOver() && !(await passes(startupProbe))) await pause(200);
    if (readinessProbe !== undefined) void follow(readinessProbe, (isGood) => this.#report(pod, 'Running', isGood));
    return new Promise((resolve) => {
      if (livenessProbe !== undefined) void follow(livenessProbe, (isGood) => isGood || resolve('hangs'));
    });
  }

  #report({ metadata: { name, uid }, spec }: Pod, phase: string, isReady: boolean): Promise<unknown> {
    if (isReady) this.#unready.delete(name);
    else if (spec.restartPolicy === 'Always') this.#unready.add(name);
    this.mostUnready = Math.max(this.mostUnready, this.#unready.size);
    const ready = { type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: new Date().toISOString() };
    const patch = { metadata: { uid }, status: { phase, conditions: [ready] } };
    // The uid refuses the patch for a newer pod of this name.
    return api('PATCH', `${this.#path}/pods/${name}/status`, patch).catch((error: unknown) =>
      assert.match(String(error), /metadata.uid/),
    );
  }

  async #run({ metadata, spec }: Pod): Promise<Container> {
    const [{ command, workingDir, env: variables, securityContext, volumeMounts }] = spec.containers;
    const env: Record<string, string> = {};
    for (const variable of variables) env[variable.name] = await this.#valueOf(variable, metadata, env);
    const mounts = await Promise.all(
      volumeMounts.map(async ({ name, mountPath }) => {
        const volume = spec.volumes.find((each) => each.name === name) ?? assert.fail(name);
        return [await this.#folderOf(volume), mountPath] as const;
      }),
    );
    return this.#network.run({
      ...{ names: [], hostname: metadata.name, env, mounts, entrypoint: command, workdir: workingDir },
      domain: `${spec.subdomain ?? 'pod'}.${this.#namespace}.svc.cluster.local`,
      user: String(spec.securityContext.runAsUser ?? ANY_USER),
      hasReadOnlyRoot: securityContext.readOnlyRootFilesystem,
    });
  }

  async #folderOf({ configMap, secret, persistentVolumeClaim }: Volume): Promise<string> {
    const claim =
      persistentVolumeClaim &&
      (await api<Claim>('GET', `${this.#path}/persistentvolumeclaims/${persistentVolumeClaim.claimName}`));
    const { folder: all } = this.#network;
    const folder = claim === undefined ? mkdtempSync(join(all, 'volume-')) : join(all, claim.metadata.uid);
    mkdirSync(claim === undefined ? folder : join(folder, 'lost+found'), { recursive: true });
    chmodSync(folder, 0o777);
    const files = configMap
      ? await this.#data('configmaps', configMap.name)
      : secret && (await this.#data('secrets', secret.secretName));
    for (const [file, text] of Object.entries(files ?? {})) writeFileSync(join(folder, file), text);
    return folder;
  }

  async #data(kind: 'configmaps' | 'secrets', name: string): Promise<Texts> {
    const { data = {} } = (await api<{ data: Texts }>('GET', `${this.#path}/${kind}/${name}`)) ?? {};
    const encoding = kind === 'secrets' ? 'base64' : 'utf8';
    return Object.fromEntries(Object.entries(data).map(([key, text]) => [key, String(Buffer.from(text, encoding))]));
  }

  async #valueOf({ value = '', valueFrom }: Variable, { name }: Metadata, earlier: Texts): Promise<string> {
    const { fieldRef, secretKeyRef } = valueFrom ?? {};
    const fields: Texts = {
      'metadata.name': name,
      'status.hostIP': HOST_IP,
      "metadata.labels['topology.kubernetes.io/zone']": `zone-${name.at(-1)}`,
    };
    if (fieldRef !== undefined) return fields[fieldRef.fieldPath] ?? assert.fail(fieldRef.fieldPath);
    if (secretKeyRef !== undefined) return (await this.#data('secrets', secretKeyRef.name))[secretKeyRef.key] ?? '';
    return value.replace(/\$\((\w+)\)/g, (reference, other: string) => earlier[other] ?? reference);
  }
}
