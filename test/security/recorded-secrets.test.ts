import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { readRecording, replay } from '../../src/test-kit/index.ts';
import {
  AlterConfigs,
  AlterUserScramCredentials,
  CreateDelegationToken,
  IncrementalAlterConfigs,
  SaslAuthenticate,
  SaslHandshake,
} from '../../src/wire/messages/index.ts';
import { broker, client } from '../support/broker.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-secrets-'));
const file = join(folder, 'requests.jsonl');
afterAll(() => rmSync(folder, { recursive: true }));

const savedBytes = (): Buffer =>
  Buffer.concat(readRecording(file).flatMap(({ request, answer }) => [request, answer ?? Buffer.alloc(0)]));

test('transcripts and recordings hide passwords, and a replay skips their requests', async () => {
  const started = await broker();
  const wire = await client(started);
  const visible = { name: 'log.retention.ms', value: '123456', configOperation: 0 };
  const names = ['listener.name.a.ssl.key.password', 'listener.name.a.plain.sasl.jaas.config', 'of.a.plugin'];
  const configs = [visible, ...names.map((name) => ({ ...visible, name, value: 'sesame' }))];
  const resource = { resourceType: 4, resourceName: '1', configs };
  await wire.request(AlterConfigs, 0, { resources: [resource], validateOnly: false });
  await wire.request(IncrementalAlterConfigs, 1, { resources: [resource], validateOnly: false });
  const user = { name: 'alice', mechanism: 1, iterations: 4096, salt: Buffer.from('salt') };
  await wire.request(AlterUserScramCredentials, 0, {
    deletions: [],
    upsertions: [{ ...user, saltedPassword: Buffer.from('sesame') }],
  });
  await wire.request(SaslAuthenticate, 2, { authBytes: Buffer.from('\0alice\0sesame') });
  await wire.request(AlterConfigs, 0, { resources: [{ ...resource, configs: [visible] }], validateOnly: false });
  started.saveRequests(file);
  for (const text of [started.transcript(), JSON.stringify(started.requests()), savedBytes().toString()]) {
    expect(text).toMatch(/123456.*\[hidden\]/s);
    expect(text).not.toContain('sesame');
  }
  const other = await broker();
  expect(await replay(file, other.bootstrapServers)).toEqual([]);
  expect(other.requests().map(({ api }) => api)).toEqual(['AlterConfigs']);
});

test('recordings hide the HMAC of a new delegation token', async () => {
  const started = await broker({
    config: {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'security.inter.broker.protocol': 'SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="sesame";',
      'delegation.token.secret.key': 'made up',
    },
  });
  const wire = await client(started);
  await wire.request(SaslHandshake, 1, { mechanism: 'PLAIN' });
  await wire.request(SaslAuthenticate, 2, { authBytes: Buffer.from('\0alice\0sesame') });
  const { tokenId, hmac } = await wire.request(CreateDelegationToken, 3, {
    ownerPrincipalType: null,
    ownerPrincipalName: null,
    renewers: [],
    maxLifetimeMs: -1,
  });
  started.saveRequests(file);
  expect([savedBytes().includes(tokenId), savedBytes().includes(hmac)]).toEqual([true, false]);
});
