/** The settings that `ottla start --secure` writes for clients. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { request, type Agent } from 'node:https';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { readSecureFolder } from '../../src/launch/plan/secure-folder.ts';
import { broker } from '../support/broker.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-secure-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

interface RegistrySettings {
  readonly kafkajs: { readonly host: string; readonly agent: Agent };
  readonly confluent: { readonly basicAuthCredentials: { readonly userInfo: string } };
}

test('reach the schema registry with TLS and a password', async () => {
  const secure = await readSecureFolder(folder, undefined);
  secure.write();
  const config = { ...Object.fromEntries(secure.properties), listeners: 'SASL_SSL://127.0.0.1:0' };
  const { bootstrapServers, schemaRegistryUrl } = await broker({ config, schemaRegistry: true });
  expect(secure.describe(bootstrapServers, schemaRegistryUrl)).toContain(
    `The settings for user admin are in ${folder}`,
  );
  const load = createRequire(import.meta.url);
  const { kafkajs, confluent } = load(join(folder, 'schema-registry.cjs')) as RegistrySettings;
  const { userInfo } = confluent.basicAuthCredentials;
  const status = await new Promise((done, failed) => {
    request(`${kafkajs.host}/subjects`, { agent: kafkajs.agent, auth: userInfo }, (response) => {
      response.resume();
      done(response.statusCode);
    })
      .on('error', failed)
      .end();
  });
  expect(status).toBe(200);
  const java = readFileSync(join(folder, 'client.properties'), 'utf8');
  expect(java).toContain(`schema.registry.url=${schemaRegistryUrl}\n`);
  expect(java).toContain(`basic.auth.user.info=${userInfo}\n`);
});

test('leave out the schema registry if there is none', async () => {
  const secure = await readSecureFolder(folder, undefined);
  secure.write();
  expect(secure.describe('localhost:9092', undefined)).not.toContain('registry');
  for (const name of ['client.properties', 'client.py'])
    expect(readFileSync(join(folder, name), 'utf8')).not.toContain('registry');
});
