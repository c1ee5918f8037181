import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { systemClock } from '../../base/index.ts';
import { startBrokerIn } from '../../../test/support/broker-in.ts';
import { createTopic } from '../../../test/support/requests.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import { ErrorCode } from '../../wire/index.ts';
import { Metadata } from '../../wire/messages/index.ts';

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}

test.each([
  [0, ErrorCode.LEADER_NOT_AVAILABLE, []],
  [5, ErrorCode.LEADER_NOT_AVAILABLE, [1]],
  [6, ErrorCode.LISTENER_NOT_FOUND, [1]],
  [12, ErrorCode.LISTENER_NOT_FOUND, [1]],
])(
  "Metadata v%d: a partition whose leader lacks the client's listener has error %d",
  async (version, errorCode, replicas) => {
    const port = await freePort();
    const { broker } = await startBrokerIn(
      { clock: systemClock },
      {
        listeners: `PLAINTEXT://127.0.0.1:0,HIDDEN://127.0.0.1:${port}`,
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,HIDDEN:PLAINTEXT',
        'advertised.listeners': 'PLAINTEXT://127.0.0.1:9092',
      },
    );
    try {
      const wire = await WireClient.connect(port);
      await createTopic(wire, 'orders');
      const { topics, brokers } = await wire.request(Metadata, version, { topics: [{ name: 'orders' }] });
      wire.close();
      expect(brokers).toEqual([]);
      expect(topics).toMatchObject([
        { errorCode: 0, partitions: [{ errorCode, leaderId: -1, replicaNodes: replicas, isrNodes: replicas }] },
      ]);
    } finally {
      await broker.close();
    }
  },
);
