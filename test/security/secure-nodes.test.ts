import { expect, test } from '@jest/globals';
import { issueCertificate } from '../../src/security/authentication/certificates/index.ts';
import { readLogin, readTlsSettings, secureConnect } from '../../src/security/authentication/index.ts';
import { diskFileSystem, systemClock, systemRandom } from '../../src/base/index.ts';
import { BrokerConfig, standaloneProperties } from '../../src/config/index.ts';
import { NodeClient } from '../../src/adapters/network/index.ts';
import { CreateTopics, IncrementalAlterConfigs, ListGroups } from '../../src/wire/messages/index.ts';
import type { TestBroker } from '../../src/test-kit/index.ts';
import { batchOf, broker, client, produceTo } from '../support/broker.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { member } from '../support/quorum.ts';
import { until } from '../support/until.ts';

/** A client that connects to `other` as another node of the cluster does. */
function clientOf(other: TestBroker, mechanism: string, password: string): NodeClient {
  const given = new Map([
    ...standaloneProperties,
    ['ssl.truststore.type', 'PEM'],
    ['ssl.truststore.certificates', other.security?.ca ?? ''],
    ['sasl.mechanism.inter.broker.protocol', mechanism],
    [
      `listener.name.x.${mechanism.toLowerCase()}.sasl.jaas.config`,
      `a.B required username="node,2" password="${password}";`,
    ],
  ]);
  const { config } = BrokerConfig.from(given);
  const connect = secureConnect({
    tls: readTlsSettings(config, 'X', { files: diskFileSystem, hasSasl: true }),
    login: readLogin(config, 'X', 'sasl.mechanism.inter.broker.protocol', {
      fs: diskFileSystem,
      clock: systemClock,
      random: systemRandom,
      environment: {},
    }),
  });
  return new NodeClient({ host: '127.0.0.1', port: other.port, clientId: '2', connect, clock: systemClock });
}

const listGroups = (client: NodeClient) =>
  client.send(ListGroups, { statesFilter: [], typesFilter: [] }, { timeoutMs: 10_000 });

test.each([
  ['PLAIN', 'wonderland', undefined],
  ['SCRAM-SHA-256', 'wonderland', undefined],
  ['SCRAM-SHA-512', 'wonderland', undefined],
  ['PLAIN', 'other', /no connection/],
  ['SCRAM-SHA-512', 'other', /no connection/],
])('a node authenticates to another one with %s and the password %s', async (mechanism, password, problem) => {
  const other = await broker({ security: true, users: { 'node,2': 'wonderland' } });
  const client = clientOf(other, mechanism, password);
  const answer = listGroups(client);
  if (problem === undefined) expect(await answer).toMatchObject({ errorCode: 0 });
  else await expect(answer).rejects.toThrow(problem);
  client.close();
});

test('a node authenticates again before its session expires', async () => {
  const config = { 'connections.max.reauth.ms': '500' };
  const other = await broker({ security: true, users: { 'node,2': 'wonderland' }, config });
  const client = clientOf(other, 'PLAIN', 'wonderland');
  for (const waitMs of [0, 600, 600]) {
    await new Promise((done) => setTimeout(done, waitMs));
    expect(await listGroups(client)).toMatchObject({ errorCode: 0 });
  }
  client.close();
});

test.each(['SSL', 'SASL_SSL'])(
  'a broker with the controller role replicates over %s, and refuses keys that would end that',
  async (protocol) => {
    const environment = { clock: systemClock, random: systemRandom };
    const authority = issueCertificate({ commonName: 'Test CA', days: 1 }, undefined, environment);
    const names = { commonName: 'localhost', hosts: ['localhost', '127.0.0.1'], days: 1 };
    const server = issueCertificate(names, authority, environment);
    const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
    const configs = {
      'listener.security.protocol.map': `BROKERS:${protocol},CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT`,
      'inter.broker.listener.name': 'BROKERS',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': server.keyPem,
      'ssl.keystore.certificate.chain': server.certificatePem,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': authority.certificatePem,
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.brokers.plain.sasl.jaas.config': `${jaas} username="node" password="secret" user_node="secret";`,
    };
    const own = 'CLIENTS://127.0.0.1:0,BROKERS://127.0.0.1:0';
    const first = await startBrokerIn(environment, { ...configs, listeners: `${own},CONTROLLER://127.0.0.1:0` });
    const port = first.broker.openPorts.get('CONTROLLER') ?? 0;
    const second = await member(2, { port }, { configs: { ...configs, listeners: own } });
    const wire = await client(second);
    const assignments = [{ partitionIndex: 0, brokerIds: [2, 1] }];
    const topics = [{ name: 'orders', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
    await wire.request(CreateTopics, 7, { topics, timeoutMs: 10_000, validateOnly: false });
    await until(() => second.broker.image().topics.partition('orders', 0)?.leader === 2);
    expect(await produceTo(wire, 'orders', batchOf(['a']), { acks: -1 })).toMatchObject({ errorCode: 0 });
    const replaceBy = async ({ keyPem, certificatePem }: typeof server): Promise<number | undefined> => {
      const configs = Object.entries({ key: keyPem, 'certificate.chain': certificatePem }).map(([name, value]) => ({
        name: `listener.name.brokers.ssl.keystore.${name}`,
        configOperation: 0,
        value,
      }));
      const resources = [{ resourceType: 4, resourceName: '2', configs }];
      return (await wire.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false })).responses[0]
        ?.errorCode;
    };
    const otherAuthority = issueCertificate({ commonName: 'Test CA', days: 1 }, undefined, environment);
    expect(await replaceBy(issueCertificate(names, otherAuthority, environment))).toBe(42);
    expect(await replaceBy(issueCertificate(names, authority, environment))).toBe(0);
    await second.broker.close();
    await first.broker.close();
  },
);
