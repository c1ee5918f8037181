/** The brokers and clusters that bench/lean.ts compares. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { Broker, FOLDER, freePort, PORT, type BrokerKind } from '../../compat-tests/support/brokers.ts';
import { MeasuredCluster } from '../cluster/measured-cluster.ts';

export interface System {
  readonly name: string;
  readonly port: number;
  readonly pids: readonly number[];
  /** Flags of bench/go/lean for its listener with TLS and SCRAM. */
  readonly secureFlags: readonly string[];
  dispose(): Promise<void>;
}

const NAMES = { apache: 'Apache Kafka', ottla: 'Ottla' } as const;

/** Deleted topics free their pages at once, and the members of a share group get their partitions soon. */
const CONFIGS = {
  'log.segment.delete.delay.ms': '0',
  'log.initial.task.delay.ms': '0',
  'group.share.min.heartbeat.interval.ms': '500',
  'group.share.heartbeat.interval.ms': '500',
};

const systemOf = (name: string, broker: Broker, secureFlags: readonly string[] = []): System => ({
  name,
  port: broker.port,
  pids: [broker.pid],
  secureFlags,
  dispose: () => broker.dispose(),
});

/** @param keyFolder if it is given, the broker gets a listener with TLS and SCRAM, whose key is written there */
export async function startBroker(kind: BrokerKind, keyFolder: string | undefined): Promise<System> {
  if (keyFolder === undefined) return systemOf(NAMES[kind], await Broker.start(kind, CONFIGS));
  const pem = join(keyFolder, `${kind}.pem`);
  const subject = ['-days', '1', '-subj', '/CN=localhost', '-addext', 'subjectAltName=IP:127.0.0.1'];
  execFileSync('openssl', ['req', '-x509', '-nodes', '-newkey', 'rsa:2048', '-keyout', pem, '-out', pem, ...subject], {
    stdio: 'ignore',
  });
  const controller = `127.0.0.1:${await freePort()}`;
  const secure = `127.0.0.1:${await freePort()}`;
  const listeners = `PLAINTEXT://127.0.0.1:${PORT},SECURE://${secure}`;
  const broker = await Broker.start(kind, {
    ...CONFIGS,
    listeners: `${listeners},CONTROLLER://${controller}`,
    'advertised.listeners': listeners,
    'controller.quorum.voters': `1@${controller}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
    'listener.name.secure.scram-sha-256.sasl.jaas.config':
      'org.apache.kafka.common.security.scram.ScramLoginModule required;',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': pem,
  });
  return systemOf(NAMES[kind], broker, ['--secure', secure, '--certificate', pem]);
}

export async function startCheckout(checkout: string): Promise<System> {
  const where = ['--host', 'localhost', '--port', PORT, '--data-dir', join(FOLDER, 'data')];
  const configs = Object.entries(CONFIGS).flatMap(([name, value]) => ['--config', `${name}=${value}`]);
  const main = join(checkout, 'dist/cli/main.js');
  return systemOf(checkout, await Broker.startOther([process.execPath, main, 'start', ...where, ...configs]));
}

export async function startFloor(): Promise<System> {
  const program = join(import.meta.dirname, 'floor.ts');
  return systemOf('floor', await Broker.startOther([process.execPath, program, PORT, FOLDER]));
}

export async function startCluster(kind: BrokerKind): Promise<System> {
  const cluster = await MeasuredCluster.start(kind);
  return {
    name: NAMES[kind],
    port: cluster.broker(1).port,
    pids: cluster.processes.nodes.map(({ pid }) => pid as number),
    secureFlags: [],
    dispose: () => cluster.processes.dispose(),
  };
}
