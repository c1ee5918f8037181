import { describe, expect, test } from '@jest/globals';
import { NodeUnavailableError, type NodeClient, type UnavailableReason } from '../adapters/network/index.ts';
import { encodeRequestFrame, ErrorCode } from '../wire/index.ts';
import { AddPartitionsToTxn, type AddPartitionsToTxnRequest } from '../wire/messages/index.ts';
import { RemoteCoordinators } from './remote-coordinators.ts';
import { partitionsOf } from './simulated-transactions-fixture.ts';

const PARTITIONS = {
  transactionalId: 'app',
  producerId: 7,
  producerEpoch: 3,
  partitions: partitionsOf('orders-0 orders-1'),
};

function coordinatorsWith(send: (request: AddPartitionsToTxnRequest) => unknown) {
  const client = { send: async (_: unknown, request: AddPartitionsToTxnRequest) => send(request) };
  const peers = { to: (id: number) => (id === 2 ? (client as unknown as NodeClient) : undefined) };
  return new RemoteCoordinators({ peers, requestTimeoutMs: () => 1_000 });
}

describe('transaction coordinators on other brokers', () => {
  test('add or verify partitions', async () => {
    const requests: AddPartitionsToTxnRequest[] = [];
    const coordinators = coordinatorsWith((request) => {
      requests.push(request);
      const resultsByPartition = [
        { partitionIndex: 0, partitionErrorCode: ErrorCode.NONE },
        { partitionIndex: 1, partitionErrorCode: ErrorCode.TRANSACTION_ABORTABLE },
      ];
      const topicResults = [{ name: 'orders', resultsByPartition }];
      return { errorCode: ErrorCode.NONE, resultsByTransaction: [{ transactionalId: 'app', topicResults }] };
    });
    const errors = await coordinators.addOrVerify(2, { ...PARTITIONS, verifyOnly: true });
    expect(errors).toEqual(new Map([['orders', new Map([[1, ErrorCode.TRANSACTION_ABORTABLE]])]]));
    expect(requests).toMatchObject([
      {
        transactions: [
          {
            transactionalId: 'app',
            producerId: 7,
            producerEpoch: 3,
            verifyOnly: true,
            topics: [{ name: 'orders', partitions: [0, 1] }],
          },
        ],
      },
    ]);
  });

  test('an error of the whole request is the error of each partition', async () => {
    const coordinators = coordinatorsWith(() => ({
      errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
      resultsByTransaction: [],
    }));
    const errors = await coordinators.addOrVerify(2, { ...PARTITIONS, verifyOnly: false });
    expect([...(errors.get('orders') ?? [])]).toEqual([
      [0, ErrorCode.INVALID_TXN_STATE],
      [1, ErrorCode.INVALID_TXN_STATE],
    ]);
  });

  test.each<[UnavailableReason, number | undefined]>([
    ['closed', ErrorCode.NETWORK_EXCEPTION],
    ['timed out', ErrorCode.NETWORK_EXCEPTION],
    ['no common version', undefined],
  ])('a request fails with "%s": the error code of each partition is %s', async (reason, errorCode) => {
    const coordinators = coordinatorsWith(() => {
      throw new NodeUnavailableError(reason, reason);
    });
    const errors = await coordinators.addOrVerify(2, { ...PARTITIONS, verifyOnly: true });
    expect(errors.get('orders')?.get(0)).toBe(errorCode);
  });

  test('verification is skipped if the broker supports only the versions for clients', async () => {
    const coordinators = coordinatorsWith((request) =>
      encodeRequestFrame(AddPartitionsToTxn.request, 3, { correlationId: 1, clientId: null }, request),
    );
    expect(await coordinators.addOrVerify(2, { ...PARTITIONS, verifyOnly: true })).toEqual(new Map());
  });

  test('partitions get COORDINATOR_NOT_AVAILABLE if the broker has no address', async () => {
    const errors = await coordinatorsWith(() => undefined).addOrVerify(9, { ...PARTITIONS, verifyOnly: true });
    expect(errors.get('orders')?.get(0)).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  });
});
