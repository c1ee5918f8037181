/** The schema registries of two brokers with TLS and passwords. One of them writes for both. */
import { request } from 'node:https';
import { afterEach, expect, test } from '@jest/globals';
import { newSecurity } from '../../src/security/authentication/certificates/index.ts';
import { MemoryFileSystem, silentLogger, systemClock, systemRandom } from '../../src/base/index.ts';
import { readNodeSettings, startBroker, startController, type Broker } from '../../src/broker/index.ts';
import { AclOperation, AclPattern, AclPermission, AclResource } from '../../src/metadata/index.ts';
import { CreateAcls } from '../../src/wire/messages/index.ts';
import { until } from '../support/until.ts';

const STRING = { schema: '"string"' };
/** Other systems have only one loopback address. */
const CLIENT_ADDRESS = process.platform === 'linux' ? '127.0.0.2' : '127.0.0.1';

const opened: { close(): Promise<void> }[] = [];
afterEach(async () => {
  for (const each of opened.splice(0).reverse()) await each.close();
});

const newEnvironment = () => ({
  fs: new MemoryFileSystem(),
  clock: systemClock,
  random: systemRandom,
  logger: silentLogger,
});
const nodeSettings = (given: Readonly<Record<string, string>>) =>
  readNodeSettings(new Map(Object.entries(given)), { wildcardHost: 'localhost' });

async function startRegistries(superUsers: string) {
  const users = new Map([
    ['node', 'between-nodes'],
    ['alice', 'wonderland'],
  ]);
  const { authority, server, properties } = newSecurity({ hosts: ['127.0.0.1'], users }, newEnvironment());
  const { config, controllerListeners } = nodeSettings({
    'process.roles': 'controller',
    'node.id': '3000',
    listeners: 'CONTROLLER://127.0.0.1:0',
    'log.dirs': '/controller',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  });
  const controller = await startController(config, controllerListeners, newEnvironment());
  opened.push(controller);

  async function startNode(id: number): Promise<Broker> {
    const plain = 'listener.name.sasl_ssl.plain.sasl.jaas.config';
    const { config, listeners, metrics, schemaRegistry } = nodeSettings({
      ...Object.fromEntries(properties),
      [plain]: String(properties.get(plain)).replace(';', ' username="node" password="between-nodes";'),
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'ssl.keystore.key': server.keyPem,
      'ssl.keystore.certificate.chain': server.certificatePem,
      'ssl.truststore.certificates': authority.certificatePem,
      'process.roles': 'broker',
      'node.id': String(id),
      listeners: 'SASL_SSL://127.0.0.1:0',
      'log.dirs': '/data',
      'controller.quorum.bootstrap.servers': `127.0.0.1:${controller.port}`,
      'group.initial.rebalance.delay.ms': '0',
      'offsets.topic.replication.factor': '1',
      'ottla.schema.registry.listener': '127.0.0.1:0',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': superUsers,
    });
    const { clusterId: newClusterId } = controller;
    const broker = await startBroker(config, listeners, newEnvironment(), metrics, { newClusterId, schemaRegistry });
    opened.push(broker);
    return broker;
  }

  const brokers = [await startNode(1), await startNode(2)];
  const send = (port: number | undefined, path: string, body?: object): Promise<[number | undefined, unknown]> =>
    new Promise((done, failed) => {
      const sent = request(
        {
          ...{ host: '127.0.0.1', port, path, ca: authority.certificatePem, auth: 'alice:wonderland', agent: false },
          localAddress: CLIENT_ADDRESS,
          ...(body !== undefined && { method: 'POST', headers: { 'content-type': 'application/json' } }),
        },
        (response) => {
          let text = '';
          response.on('data', (chunk: Buffer) => (text += chunk.toString()));
          response.on('end', () => done([response.statusCode, JSON.parse(text)]));
        },
      );
      sent.on('error', failed);
      sent.end(body && JSON.stringify(body));
    });
  return { brokers, send };
}

test('changes are forwarded over TLS, with the rights of the client', async () => {
  const { brokers, send } = await startRegistries('User:node;User:alice');
  for (const [index, { schemaRegistryPort }] of brokers.entries())
    expect(await send(schemaRegistryPort, `/subjects/s${index}/versions`, STRING)).toMatchObject([200, { id: 1 }]);
  for (const { schemaRegistryPort } of brokers)
    expect(await send(schemaRegistryPort, '/subjects')).toEqual([200, ['s0', 's1']]);
});

test('the elected registry authorizes each operation of a forwarded batch for the original client', async () => {
  const { brokers, send } = await startRegistries('User:node');
  async function addAcl(resourceName: string, host: string, permissionType: number): Promise<void> {
    const size = brokers[0]?.image().acls.size;
    const acl = {
      resourceType: AclResource.Topic,
      resourcePatternType: AclPattern.literal,
      principal: 'User:alice',
      operation: AclOperation.Write,
    };
    await brokers[0]?.request(CreateAcls, { creations: [{ ...acl, resourceName, host, permissionType }] });
    await until(() => brokers.every((each) => each.image().acls.size !== size), 'the ACL');
  }
  await addAcl('*', '*', AclPermission.allow);
  for (const { nodeId, schemaRegistryPort: port } of brokers) {
    const subject = `pay${nodeId}`;
    await send(port, `/subjects/${subject}/versions`, STRING);
    await addAcl(subject, CLIENT_ADDRESS, AclPermission.deny);
    const associations = [
      { opType: 'CREATE', subject, lifecycle: 'STRONG' },
      { opType: 'DELETE', cascadeLifecycle: true },
    ];
    const requests = [{ resourceName: 'mine', resourceNamespace: 'a', resourceId: subject, associations }];
    expect(await send(port, '/associations:batchMutate', { requests })).toMatchObject([
      207,
      { results: [{ error: { error_code: 40301 } }] },
    ]);
  }
});
