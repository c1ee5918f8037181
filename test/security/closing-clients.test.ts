import { once } from 'node:events';
import { connect } from 'node:tls';
import { expect, test } from '@jest/globals';
import { issueCertificate } from '../../src/security/authentication/certificates/index.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { encodeRequestFrame } from '../../src/wire/index.ts';
import { Fetch, Produce } from '../../src/wire/messages/index.ts';
import { batchOf, broker } from '../support/broker.ts';

const name = { commonName: 'broker', hosts: ['127.0.0.1'], days: 1 };
const environment = { clock: systemClock, random: systemRandom };
const root = issueCertificate({ ...name, commonName: 'root' }, undefined, environment);
const { keyPem, certificatePem } = issueCertificate(name, root, environment);
const config = {
  listeners: 'SSL://127.0.0.1:0',
  'security.inter.broker.protocol': 'SSL',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': keyPem,
  'ssl.keystore.certificate.chain': certificatePem,
};

const header = { correlationId: 1, clientId: 'test' };
/** Keeps the later requests of its connection waiting. */
const fetch = encodeRequestFrame(Fetch.request, 12, header, {
  maxWaitMs: 200,
  minBytes: 1,
  topics: [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }] }],
});
const produce = (value: string): readonly Buffer[] =>
  encodeRequestFrame(Produce.request, 9, header, {
    acks: 0,
    timeoutMs: 1_000,
    topicData: [{ name: 'orders', partitionData: [{ index: 0, records: batchOf([value]) }] }],
  });

test.each([[[]], [['a', 'b', 'c']]])(
  'a TLS connection that its client has ended closes after storing %j',
  async (values) => {
    const started = await broker({ config, topics: ['orders'] });
    const socket = connect({ host: '127.0.0.1', port: started.port, ca: root.certificatePem });
    await once(socket, 'secureConnect');
    await once(socket.end(Buffer.concat([...fetch, ...values.flatMap(produce)])).resume(), 'close');
    expect((await started.records('orders')).map(({ value }) => value)).toEqual(values);
  },
);
