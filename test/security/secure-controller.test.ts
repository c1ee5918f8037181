import { once } from 'node:events';
import { connect } from 'node:tls';
import { expect, test } from '@jest/globals';
import { issueCertificate, type Identity } from '../../src/security/authentication/certificates/index.ts';
import { MemoryFileSystem, silentLogger, systemClock, systemRandom } from '../../src/base/index.ts';
import { readNodeSettings, startController } from '../../src/broker/index.ts';
import { ConfigResourceType } from '../../src/metadata/index.ts';
import { ApiVersions, IncrementalAlterConfigs } from '../../src/wire/messages/index.ts';
import { WireClient } from '../support/wire-client.ts';

const environment = { fs: new MemoryFileSystem(), clock: systemClock, random: systemRandom, logger: silentLogger };
const authority = issueCertificate({ commonName: 'Test CA', days: 1 }, undefined, environment);
const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };
const NODE_ID = '3000';

const certificateOf = (issuer: Identity): Identity =>
  issueCertificate({ commonName: 'localhost', hosts: ['127.0.0.1'], days: 1 }, issuer, environment);

/** Starts a controller that serves TLS only. */
async function secureController() {
  const server = certificateOf(authority);
  const given = {
    'process.roles': 'controller',
    'node.id': NODE_ID,
    listeners: 'CONTROLLER://127.0.0.1:0',
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'CONTROLLER:SSL',
    'log.dirs': '/data',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': server.keyPem,
    'ssl.keystore.certificate.chain': server.certificatePem,
  };
  const { config, controllerListeners } = readNodeSettings(new Map(Object.entries(given)), {
    wildcardHost: 'localhost',
  });
  return startController(config, controllerListeners, { ...environment, fs: new MemoryFileSystem() });
}

/** Connects with TLS; rejects if the certificate is not from `issuer`. */
async function trusting(issuer: Identity, port: number): Promise<WireClient> {
  const socket = connect({ port, host: '127.0.0.1', ca: issuer.certificatePem });
  await once(socket, 'secureConnect');
  return WireClient.over(socket);
}

test('a controller listener with TLS answers over TLS only', async () => {
  const controller = await secureController();
  const plain = await WireClient.connect(controller.port);
  await expect(plain.request(ApiVersions, 3, software)).rejects.toThrow(/closed the connection/);
  const secure = await trusting(authority, controller.port);
  expect(await secure.request(ApiVersions, 3, software)).toMatchObject({ errorCode: 0 });
  secure.close();
  await controller.close();
});

test('a controller listener gets a new certificate without a restart', async () => {
  const controller = await secureController();
  const otherAuthority = issueCertificate({ commonName: 'Other CA', days: 1 }, undefined, environment);
  const { keyPem, certificatePem } = certificateOf(otherAuthority);
  const prefix = 'listener.name.controller.ssl.keystore';
  const values = { type: 'PEM', key: keyPem, 'certificate.chain': certificatePem };
  const configs = Object.entries(values).map(([name, value]) => ({
    name: `${prefix}.${name}`,
    configOperation: 0,
    value,
  }));
  const resources = [{ resourceType: ConfigResourceType.broker, resourceName: NODE_ID, configs }];
  const admin = await trusting(authority, controller.port);
  const { responses } = await admin.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false });
  expect(responses).toMatchObject([{ errorCode: 0 }]);
  await expect(trusting(authority, controller.port)).rejects.toThrow(/certificate/);
  const renewed = await trusting(otherAuthority, controller.port);
  expect(await renewed.request(ApiVersions, 3, software)).toMatchObject({ errorCode: 0 });
  admin.close();
  renewed.close();
  await controller.close();
});
