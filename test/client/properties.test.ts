import { describe, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { diskFileSystem, systemClock, systemRandom } from '../../src/base/index.ts';
import {
  allSucceeded,
  alterUsers,
  clientProperties,
  createClient,
  parseBootstrapServers,
  producerOptions,
  readPropertiesLayer,
  unusedProperties,
  type Client,
} from '../../src/client/index.ts';
import type { Properties } from '../../src/config/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { broker } from '../support/broker.ts';

const environment = { fs: diskFileSystem, clock: systemClock, random: systemRandom, environment: {} };

function read(content: string | Buffer): Properties {
  const folder = mkdtempSync(`${tmpdir()}/ottla-client-`);
  try {
    writeFileSync(`${folder}/client.properties`, content);
    return clientProperties(readPropertiesLayer(`${folder}/client.properties`, diskFileSystem), environment);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function withClient(
  text: string,
  use = (client: Client): Promise<unknown> => client.metadata([]),
): Promise<void> {
  const client = await createClient(read(text), environment);
  await use(client).finally(() => client.close());
}

describe('a properties file', () => {
  const text = 'client.id=Zoë\nacks=all\n';

  test.each([
    ['a byte-order mark and CRLF', Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`)],
    ['UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['Latin-1', Buffer.from(text, 'latin1')],
    ['capitals and trailing spaces', Buffer.from('Client.ID = Zoë \nACKS=all\t')],
    ["librdkafka's names", Buffer.from('client.id=Zoë\nrequest.required.acks=all')],
  ])('can have %s', (_, content) => expect(read(content)).toEqual(read(text)));

  test.each([
    ['{"acks": 1}', /is not a properties file/],
    ['sasl.username=a', /sasl.password is missing/],
    ['ssl.ca.location=missing.pem', /ssl.ca.location: missing.pem does not exist/],
    ['linger.ms=soon', /linger.ms is "soon"/],
    ['partitioner.class=com.example.ByRegion', /only Apache Kafka's own partitioners/],
    ['acks=1\nenable.idempotence=TRUE', /needs acks=all/],
  ])('with %s is refused', (content, message) => expect(() => producerOptions(read(content))).toThrow(message));

  test('has its unused properties named, but no stray secret', () => {
    expect(unusedProperties(read('linger.ms=1\nsecurty.protocol=SASL_SSL\nsasl.mechanism=PLAIN\ns3cret'))).toEqual([
      'securty.protocol (did you mean security.protocol?)',
      'sasl.mechanism (security.protocol is PLAINTEXT)',
      'a line that names no property',
    ]);
  });

  test('has the TLS and SASL properties named that have no effect', () => {
    const text = 'security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nssl.crl.location=a\nssl.trustore.location=b';
    expect(unusedProperties(read(text))).toEqual([
      'ssl.crl.location',
      'ssl.trustore.location (did you mean ssl.truststore.location?)',
    ]);
  });

  test('can also have the properties of a schema registry', () =>
    expect(unusedProperties(read('schema.registry.url=http://a\nbasic.auth.user.info=a:b'))).toEqual([]));

  test('has controllers named if brokers are used instead', () =>
    expect(unusedProperties(read('bootstrap.servers=a\nbootstrap.controllers=b'))).toEqual([
      'bootstrap.controllers (bootstrap.servers is used)',
    ]));

  test('of librdkafka signs in over TLS; a wrong password or an unknown authority is not retried', async () => {
    const { bootstrapServers, security } = await broker({ security: true });
    const file = (mechanism: string, user = security?.username, password = security?.password): string =>
      `metadata.broker.list=${bootstrapServers}\nsecurity.protocol=sasl_ssl\nsasl.mechanisms=${mechanism}\nsasl.username=${user}\nsasl.password=${password}\n` +
      `default.api.timeout.ms=600000\nssl.ca.pem=${security?.ca.replaceAll('\n', '\\n')}`;
    const password = 'a\\n"b\\';
    await withClient(file('PLAIN'), async (client) =>
      allSucceeded(await alterUsers(client, [{ user: 'zoe', mechanism: 'SCRAM-SHA-256', password }], systemRandom)),
    );
    await withClient(file('scram-sha-256', 'zoe', password));
    await expect(withClient(file('PLAIN', 'zoe'))).rejects.toMatchObject({
      code: ErrorCode.SASL_AUTHENTICATION_FAILED,
    });
    await expect(withClient(file('PLAIN').replace(/ssl.ca.pem.*/, ''))).rejects.toThrow(/certificate/);
  });
});

test('bootstrap servers can have a scheme, an IPv6 address, or no port', () => {
  expect(parseBootstrapServers('SSL://a:1, [::1]:2,b,').map(({ host, port }) => `${host} ${port}`)).toEqual([
    'a 1',
    '::1 2',
    'b 9092',
  ]);
  for (const wrong of ['a:b', 'a:70000', '9092']) expect(() => parseBootstrapServers(wrong)).toThrow(/host:port/);
});
