/**
 * Compares producing and consuming over TLS and over TCP, with Ottla and Apache Kafka, after a warm-up. Prints the throughput and the CPU time of
 * the brokers. Needs openssl, and `npm run build` before.
 *
 *   node bench/tls.ts [--rounds 3] [--seconds 10] [--warm-up 20]
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Broker, freePort, type BrokerKind } from '../compat-tests/support/brokers.ts';
import type { Figures } from './load/measure.ts';
import { runLoad } from './load/run.ts';
import { createTopic } from './load/topic.ts';
import { median } from './slope.ts';

const { values: options } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '10' },
    'warm-up': { type: 'string', default: '20' },
  },
});
const KINDS = ['apache', 'ottla'] as const;
const LOADS = ['produce', 'consume'] as const;
const PARTITIONS = 12;
/** Apache Kafka responds to CreateTopics before the leaders of the new partitions accept records. */
const LEADER_WAIT_MS = 2000;

const folder = mkdtempSync(join(tmpdir(), 'ottla-bench-tls-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
/** File with the private key and its certificate. */
const pem = join(folder, 'server.pem');
const subject = ['-days', '1', '-subj', '/CN=localhost'];
execFileSync('openssl', ['req', '-x509', '-nodes', '-newkey', 'rsa:2048', '-keyout', pem, '-out', pem, ...subject], {
  stdio: 'ignore',
});
const results = new Map<string, Figures[]>();
for (let round = 0; round < Number(options.rounds); round++) {
  // Every second round runs in reverse order, so that a broker does not always follow the other.
  for (const kind of round % 2 === 0 ? KINDS : [...KINDS].reverse()) await measure(kind);
}
print();
process.exit();

async function measure(kind: BrokerKind): Promise<void> {
  const [controller, tcp, tls] = [await freePort(), await freePort(), await freePort()];
  const clientListeners = `PLAINTEXT://127.0.0.1:{port},TCP://127.0.0.1:${tcp},TLS://127.0.0.1:${tls}`;
  const broker = await Broker.start(kind, {
    listeners: `${clientListeners},CONTROLLER://127.0.0.1:${controller}`,
    'advertised.listeners': clientListeners,
    'controller.quorum.voters': `1@127.0.0.1:${controller}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,TCP:PLAINTEXT,TLS:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': pem,
  });
  for (const topic of ['tcp', 'tls']) await createTopic({ host: '127.0.0.1', port: tcp }, topic, PARTITIONS);
  await sleep(LEADER_WAIT_MS);
  for (const load of LOADS)
    for (const [protocol, port] of Object.entries({ tcp, tls })) {
      const figures = await runLoadOn(load, protocol, port, broker.pid);
      const name = `${load} over ${protocol.toUpperCase()}, ${kind}`;
      results.set(name, [...(results.get(name) ?? []), figures]);
    }
  await broker.dispose();
}

function runLoadOn(load: string, protocol: string, port: number, pid: number): Promise<Figures> {
  const args = [
    load,
    '--port',
    port,
    '--pid',
    pid,
    '--partitions',
    PARTITIONS,
    '--connections',
    4,
    '--topic',
    protocol,
  ];
  if (protocol === 'tls') args.push('--tls');
  args.push('--seconds', options.seconds, '--warm-up', options['warm-up']);
  return runLoad(args);
}

function print(): void {
  console.log('| workload | metric | Apache Kafka | Ottla | ratio |\n| --- | --- | --: | --: | --: |');
  for (const load of LOADS)
    for (const protocol of ['TCP', 'TLS'])
      for (const metric of ['MB/s', 'broker cpu s/GB'] as const) {
        const [apache, ottla] = KINDS.map((kind) =>
          median((results.get(`${load} over ${protocol}, ${kind}`) ?? []).map((figures) => figures[metric] ?? NaN)),
        ) as [number, number];
        const cells = [apache.toFixed(2), ottla.toFixed(2), (ottla / apache).toFixed(2)];
        console.log(`| ${load} over ${protocol} | ${metric} | ${cells.join(' | ')} |`);
      }
}
