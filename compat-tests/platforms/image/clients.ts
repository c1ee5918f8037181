import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import kafkajs, { type Admin, type KafkaConfig } from 'kafkajs';

export type Security = Pick<KafkaConfig, 'ssl' | 'sasl'>;

/** Connects from the host to a published port. */
export async function withAdmin<T>(
  port: number | undefined,
  use: (admin: Admin) => Promise<T>,
  security: Security = {},
): Promise<T> {
  const options = { logLevel: kafkajs.logLevel.NOTHING, connectionTimeout: 20_000, retry: { retries: 0 } };
  const admin = new kafkajs.Kafka({ brokers: [`localhost:${port}`], ...options, ...security }).admin();
  try {
    await admin.connect();
    return await use(admin);
  } finally {
    await admin.disconnect();
  }
}

/** Creates a topic and asks its leader for offsets, which needs the advertised address. */
export const assertServes = (port: number | undefined, security: Security = {}): Promise<void> =>
  withAdmin(
    port,
    async (admin) => {
      await admin.createTopics({ topics: [{ topic: 'probe' }] });
      assert.equal((await admin.fetchTopicOffsets('probe'))[0]?.high, '0');
    },
    security,
  );

export const STORE_PASSWORD = 'changeit';

/** Writes `broker.p12` for localhost and `password` into a folder. Returns the certificate. */
export function writeSecrets(folder: string): string {
  mkdirSync(folder);
  const commands = `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout key -out certificate
    openssl pkcs12 -export -inkey key -in certificate -passout pass:${STORE_PASSWORD} -out broker.p12; chmod a+r broker.p12`;
  execFileSync('sh', ['-ec', commands], { cwd: folder, stdio: 'pipe' });
  writeFileSync(join(folder, 'password'), `${STORE_PASSWORD}\n`);
  return readFileSync(join(folder, 'certificate'), 'utf8');
}
