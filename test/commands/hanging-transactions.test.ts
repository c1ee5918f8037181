import { beforeEach, expect, test } from '@jest/globals';
import { AclOperation, AclPattern, AclPermission, AclResource } from '../../src/metadata/index.ts';
import { CreateAcls } from '../../src/wire/messages/index.ts';
import { broker, client, createTopic } from '../support/broker.ts';
import { commandsFor, type Ran } from '../support/client-command.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import type { WireClient } from '../support/wire-client.ts';

let started: Awaited<ReturnType<typeof broker>>;
let wire: WireClient;
let live: TransactionalClient;

const health = (): Promise<Ran> => commandsFor(`127.0.0.1:${started.port}`).run('cluster health');

beforeEach(async () => {
  started = await broker({
    config: {
      'transaction.partition.verification.enable': 'false',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    },
  });
  wire = await client(started);
  await createTopic(wire, 'orders', 1);
  live = new TransactionalClient(wire, 'live');
  await live.init();
  expect(await live.send('orders', ['a', 'b'])).toMatchObject({ errorCode: 0 });
});

test('cluster health accepts an open transaction, and names one that its coordinator does not know', async () => {
  expect(await health()).toMatchObject({ code: 0, err: '' });
  const faulty = new TransactionalClient(wire, 'faulty', 'v1');
  await faulty.init();
  await faulty.send('orders', ['without AddPartitionsToTxn']);
  expect(await health()).toMatchObject({
    code: 1,
    out: expect.stringMatching(/a hanging transaction .* at offset 2 of orders-0\n/),
  });
});

test('cluster health fails if a broker cannot describe the producers', async () => {
  started.addFault({ api: 'DescribeProducers', error: 'UNKNOWN_SERVER_ERROR' });
  expect(await health()).toMatchObject({
    code: 1,
    out: expect.stringContaining('the check of open transactions has failed'),
  });
});

test('a transaction that ends during the check does not hang', async () => {
  const delay = started.addFault({ api: 'DescribeTransactions', error: 'COORDINATOR_LOAD_IN_PROGRESS' });
  const checking = health();
  await delay.wait();
  await live.end(true);
  await live.init();
  delay.remove();
  expect(await checking).toMatchObject({ code: 0, err: '' });
});

test.each([
  ['read the topic', AclResource.Topic, 'orders', 'User:ANONYMOUS', /TOPIC_AUTHORIZATION_FAILED/],
  [
    'describe the transactional id',
    AclResource.TransactionalId,
    'live',
    'User:other',
    /TRANSACTIONAL_ID_AUTHORIZATION_FAILED/,
  ],
])(
  'a user who may not %s gets a warning, and no false alarm',
  async (_, resourceType, resourceName, principal, reason) => {
    const right = { principal, host: '*', operation: AclOperation.Describe, permissionType: AclPermission.allow };
    await wire.request(CreateAcls, 3, {
      creations: [{ resourceType, resourceName, resourcePatternType: AclPattern.literal, ...right }],
    });
    expect(await health()).toMatchObject({ code: 0, err: expect.stringMatching(reason) });
  },
);
