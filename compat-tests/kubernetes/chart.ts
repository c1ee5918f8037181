/** Renders the chart. The types have the fields of Kubernetes' objects that `release.ts` obeys. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parseAllDocuments } from 'yaml';
import { repository } from '../brokers.ts';
import { helm } from '../toolchain.ts';

export const CHART = join(repository, 'charts/ottla');
export const [RELEASE, NAMESPACE] = ['ottla', 'shop'];

export interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: {
    readonly fieldRef?: { readonly fieldPath: string };
    readonly secretKeyRef?: { readonly name: string; readonly key: string };
  };
}

export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string };
}

export interface PodSpec {
  readonly terminationGracePeriodSeconds?: number;
  readonly securityContext: { readonly runAsUser: number };
  readonly volumes: readonly {
    readonly name: string;
    readonly configMap?: object;
    readonly secret?: { readonly secretName: string };
  }[];
  readonly containers: readonly [
    {
      readonly command: readonly string[];
      readonly workingDir: string;
      readonly env: readonly Variable[];
      readonly securityContext: { readonly readOnlyRootFilesystem: boolean };
      readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
      readonly ports?: readonly { readonly name: string; readonly containerPort: number }[];
      readonly livenessProbe?: Probe;
      readonly readinessProbe?: Probe;
    },
  ];
}

interface Objects {
  ConfigMap: { readonly data: Readonly<Record<string, string>> };
  StatefulSet: {
    readonly spec: {
      readonly replicas: number;
      readonly serviceName: string;
      readonly template: { readonly spec: PodSpec };
    };
  };
  Job: { readonly spec: { readonly template: { readonly spec: PodSpec } } };
  Pod: { readonly spec: PodSpec };
}

export type Rendered = Omit<Objects, 'Job'> & Partial<Objects>;

/** Rejects with helm's message. */
export async function renderText(
  values: object,
  kubernetes = '1.35.0',
  { flags = [], env }: { readonly flags?: readonly string[]; readonly env?: NodeJS.ProcessEnv } = {},
): Promise<string> {
  const args = ['template', RELEASE, CHART, '--namespace', NAMESPACE, '--kube-version', kubernetes, '--values', '-'];
  const rendering = promisify(execFile)(await helm(), [...args, ...flags], { env: { ...process.env, ...env } });
  rendering.child.stdin?.end(JSON.stringify(values));
  return (await rendering).stdout;
}

/** The last object of each kind. */
export const render = async (values: object): Promise<Rendered> => objectsIn(await renderText(values));

export function objectsIn(text: string): Rendered {
  const objects = parseAllDocuments(text).map((each) => each.toJS() as { kind: string });
  return Object.fromEntries(objects.map((each) => [each.kind, each])) as unknown as Rendered;
}
