import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { ErrorCode } from '../../src/wire/index.ts';
import { CreateAcls, UnregisterController } from '../../src/wire/messages/index.ts';
import { broker, client } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'ottla-features-'));
afterAll(() => rmSync(dataDir, { recursive: true }));

const config = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};
const acl = {
  resourceType: 2,
  resourceName: 'orders',
  resourcePatternType: 3,
  principal: 'User:a',
  operation: 3,
  permissionType: 3,
};

test('a folder keeps its feature levels until the command in the error message raises them', async () => {
  await (await broker({ dataDir, as: '4.3' })).stop();
  const started = await broker({ dataDir, config });
  const { json } = commandsFor(started.bootstrapServers);
  const wire = await client(started);
  const allow = async (host: string) =>
    (await wire.request(CreateAcls, 3, { creations: [{ ...acl, host }] })).results[0];
  const unregister = async () => (await wire.request(UnregisterController, 0, { controllerId: 7 })).errorCode;

  expect(await json('cluster features')).toContainEqual({ name: 'metadata.version', level: 30, min: 7, max: 33 });
  const preview = await commandsFor(started.bootstrapServers).run('cluster features upgrade');
  expect(preview.out).toMatch(/metadata.version +30 +33/);
  const refusal = await allow('10.0.0.0/8');
  expect(refusal?.errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);

  await json(/`ottla (.*)`/.exec(refusal?.errorMessage ?? '')?.[1] ?? '');
  expect((await allow('10.0.0.0/8'))?.errorCode).toBe(ErrorCode.NONE);
  for (const host of ['10.0.0.0/33', 'example/8', ''])
    expect((await allow(host))?.errorCode).toBe(ErrorCode.INVALID_REQUEST);
  expect(await unregister()).toBe(ErrorCode.UNSUPPORTED_VERSION);

  await json('cluster features upgrade --execute');
  expect(await unregister()).toBe(ErrorCode.CONTROLLER_ID_NOT_REGISTERED);
  expect(await json('cluster features upgrade --execute')).toEqual([]);
});

test.each([
  ['nope', 'is not a feature'],
  ['metadata.version=99', 'only supports versions 7-33'],
  ['metadata.version=30', 'downgrade'],
])('an upgrade to %s is refused', async (wanted, reason) => {
  const { code, err } = await commandsFor((await broker()).bootstrapServers).run(
    `cluster features upgrade ${wanted} --execute`,
  );
  expect(code).not.toBe(0);
  expect(err).toContain(reason);
});
