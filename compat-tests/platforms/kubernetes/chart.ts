import { join } from 'node:path';
import { repository } from '../../support/brokers.ts';
import { shell } from './control-plane.ts';

export const CHART = join(repository, 'charts/ottla');

/** The first commit that was released with the chart. */
const RELEASED_COMMIT = '42bfde0a';

/** Unpacks the released chart into the folder, and returns its path. */
export async function releasedChart(folder: string): Promise<string> {
  await shell(`git -C '${repository}' archive ${RELEASED_COMMIT} charts | tar -x -C '${folder}'`);
  return join(folder, 'charts/ottla');
}

export const SECURED = {
  listeners: { client: { protocol: 'SASL_SSL' } },
  tls: { existingSecret: 'tls' },
  sasl: { existingSecret: 'users', enabledMechanisms: 'PLAIN,SCRAM-SHA-512', client: { users: ['app', 'guest'] } },
  authorization: { enabled: true, superUsers: ['app'] },
};

export const EVERYTHING = {
  ...SECURED,
  ...{ replicaCount: 3, brokerRackAssignment: 'zone', podAntiAffinityPreset: 'hard', extraEnvVarsSecret: 's3' },
  image: { registry: 'registry.example', tag: '1', pullSecrets: ['pull'] },
  provisioning: { topics: [{ name: 'orders' }] },
  console: { enabled: true, origin: 'https://kafka.example' },
  tieredStorage: { location: 's3://records/shop' },
  externalAccess: { enabled: true, service: { nodePorts: [30011, 30012, 30013] } },
  metrics: { serviceMonitor: { enabled: true, existingSecret: 'prometheus', labels: { release: 'monitoring' } } },
  extraEnvVars: [{ name: 'TZ', value: 'UTC' }],
  serviceAccount: { name: 'records' },
  global: { imageRegistry: 'mirror.example', imagePullSecrets: ['mirror'], defaultStorageClass: 'retained' },
  ...{ commonLabels: { team: 'shop' }, commonAnnotations: { owner: 'shop' }, priorityClassName: 'brokers' },
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [{ matchExpressions: [{ key: 'disk', operator: 'Exists' }] }],
      },
    },
  },
  extraVolumes: [{ name: 'jaas', secret: { secretName: 'jaas' } }],
  extraVolumeMounts: [{ name: 'jaas', mountPath: '/jaas' }],
  service: { type: 'NodePort', nodePorts: { client: 30020, external: '30021' }, annotations: { internal: 'true' } },
};

export const OTHERS = {
  persistence: { enabled: false },
  image: { digest: `sha256:${'0'.repeat(64)}` },
  podSecurityContext: { enabled: true },
  externalAccess: { enabled: true, service: { type: 'LoadBalancer', loadBalancerNames: ['kafka.example'] } },
};

/** Renders the chart without a cluster, as Argo CD does. Rejects with helm's message. */
export const render = (values: object, flags = '--kube-version 1.35.0'): Promise<string> =>
  shell(`helm template ottla '${CHART}' ${flags} --values -`, JSON.stringify(values));
