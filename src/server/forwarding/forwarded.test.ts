import { expect, test } from '@jest/globals';
import { SimulatedClock } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { ConnectionContext } from '../connections/connection-context.ts';
import { forwarded } from './forwarded.ts';
import { createDelegationToken } from '../handlers/create-delegation-token.ts';

const unused = () => Promise.reject(new Error('no request reaches a controller'));

test.each([
  ['that authenticated by token', { type: 'User', name: 'alice' }, true],
  ['without authentication', undefined, false],
])('a client %s gets no delegation token, and the controller no request', async (_who, principal, isByToken) => {
  const route = createDelegationToken({ cluster: { request: unused }, clock: new SimulatedClock() });
  const connection = new ConnectionContext({
    id: 1,
    listener: 'SASL',
    clientAddress: '::1',
    ...(principal && { principal }),
  });
  connection.isByToken = isByToken;
  const request = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [], maxLifetimeMs: -1 };
  const context = { version: 3, clientId: 'a', connection, maxReplyBytes: 1_000 };
  expect(await forwarded(route, unused).handle(request, context, undefined)).toMatchObject({
    errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
  });
});
