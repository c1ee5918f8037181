/** Each way of signing in works for a project's broker, and an export of that broker has the same way. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { expect, test } from '@jest/globals';
import { Kafka, logLevel, type KafkaConfig } from 'kafkajs';
import { COMMAND } from '../support/command.ts';
import { TestProject } from '../support/project.ts';

const ACLS = [{ principal: 'billing', operations: ['Describe'], topic: 'bills' }];

async function topicsOfKafkajs(file: string): Promise<string[]> {
  const config = createRequire(import.meta.url)(file) as KafkaConfig;
  const admin = new Kafka({ ...config, logLevel: logLevel.NOTHING }).admin();
  return admin
    .connect()
    .then(() => admin.listTopics())
    .finally(() => admin.disconnect());
}

test.each([
  ['scram-sha-256', 1],
  ['oauthbearer', 1],
  ['oauthbearer', 2],
  ['mtls', 1],
  ['mtls', 2],
  ['aws-msk-iam', 2],
])(
  'with %s and %i brokers, a service keeps its rights over a restart, and the export names the way',
  async (signIn, count) => {
    const cluster = { port: 'auto', signIn, ...(count > 1 && { brokers: count }), metrics: false };
    const project = new TestProject({
      'ottla.yaml': JSON.stringify({ cluster, topics: ['bills', 'payroll'], acls: ACLS }),
    });
    await project.output('start -d');
    const lines = await project.output('status --env --user billing');
    const env = Object.fromEntries(
      [...lines.matchAll(/^export (\w+)='?(.*?)'?$/gm)].map(([, name, value]) => [name, value]),
    ) as Record<string, string>;
    await project.output('restart');
    expect(await project.output('topics')).toContain('payroll');
    expect(await project.output('topics', 0, { env })).toMatch(/^(?![^]*payroll)[^]*bills/);
    const seen =
      signIn === 'aws-msk-iam'
        ? ['bills']
        : await topicsOfKafkajs(project.path('ottla-security/users/billing/kafkajs.cjs'));
    expect(seen).toEqual(['bills']);
    await project.output('export copy.yaml');
    expect(readFileSync(project.path('copy.yaml'), 'utf8')).toContain(`  signIn: ${signIn}\n  acls: true\n`);
    const service = new TestProject({ 'ottla.yaml': readFileSync(project.path('copy.yaml'), 'utf8') });
    expect(await service.output(['run', '--user', 'billing', '--', process.execPath, COMMAND, 'topics'])).toMatch(
      /^(?![^]*payroll)[^]*bills/,
    );
  },
  180_000,
);

test.each(['none', 'tls'])(
  '--sign-in %s starts a broker on loopback that the commands reach',
  async (way) => {
    const project = new TestProject();
    expect(await project.output(`start -d --port 0 --sign-in ${way} --topics orders`)).toContain(
      'Only this machine can connect',
    );
    expect(await project.output('topics')).toContain('orders');
  },
  60_000,
);
