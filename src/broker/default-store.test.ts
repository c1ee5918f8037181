import { expect, test } from '@jest/globals';
import { MemoryFileSystem, silentLogger, systemClock, systemRandom } from '../base/index.ts';
import { managesEtcdByDefault } from './default-store.ts';
import { readSettingsOfAnyNode } from './index.ts';

test('voters that sign in and rely on allow.everyone.if.no.acl.found get no etcd by default', async () => {
  const { voter } = readSettingsOfAnyNode(
    new Map([
      ['node.id', '1'],
      ['process.roles', 'controller'],
      ['controller.quorum.voters', '1@127.0.0.1:1,2@127.0.0.1:2,3@127.0.0.1:3'],
      ['listeners', 'CONTROLLER://127.0.0.1:0'],
      ['listener.security.protocol.map', 'CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT'],
      ['sasl.enabled.mechanisms', 'PLAIN'],
      ['sasl.mechanism.controller.protocol', 'PLAIN'],
      ['authorizer.class.name', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
      ['allow.everyone.if.no.acl.found', 'true'],
    ]),
    { wildcardHost: 'localhost' },
  );
  const environment = { fs: new MemoryFileSystem(), clock: systemClock, random: systemRandom, logger: silentLogger };
  expect(voter && (await managesEtcdByDefault(voter, environment))).toBe(false);
});
