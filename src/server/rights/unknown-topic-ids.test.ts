import { expect, test } from '@jest/globals';
import { Authorizer } from '../../security/authorization/index.ts';
import { silentLogger, SimulatedClock } from '../../base/index.ts';
import { Acls, emptyImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { DeleteTopics, Produce } from '../../wire/messages/index.ts';
import { ConnectionContext } from '../connections/connection-context.ts';
import { route, type Route } from '../route.ts';
import { authorized } from './index.ts';

const topicId = 'AAAAAAAAAAAAAAAAAAAAAg';

/** Handles a request of a user without rights, on a broker without topics. */
function handleGuarded(handler: Route, version: number, request: object): unknown {
  const [guarded] = authorized([handler], {
    authorizer: new Authorizer(() => Acls.EMPTY, { superUsers: new Set(), allowsWithoutAcl: false }),
    ...{ image: () => emptyImage(''), createsMissing: () => false, deletesTopics: () => true },
    ...{ clock: new SimulatedClock(), logger: silentLogger, logsAllowed: () => false },
  });
  const principal = { type: 'User', name: 'ann' };
  const connection = new ConnectionContext({ id: 1, listener: 'PLAINTEXT', clientAddress: '10.0.0.1', principal });
  const context = { version, clientId: null, connection, maxReplyBytes: Infinity };
  return guarded?.handle(request, context, guarded.preparation(request, context));
}

test('batches for an unknown topic id do not reach the handler, which may know the id later', () => {
  const handled: unknown[] = [];
  const handler = route(Produce, { versions: [3, 13] }, ({ topicData }) => {
    handled.push(...topicData);
    return { responses: [] };
  });
  const topicData = [{ name: '', topicId, partitionData: [{ index: 0, records: null }] }];
  expect(handleGuarded(handler, 13, { transactionalId: null, acks: -1, timeoutMs: 1_000, topicData })).toMatchObject({
    responses: [{ topicId, partitionResponses: [{ index: 0, errorCode: ErrorCode.UNKNOWN_TOPIC_ID, baseOffset: -1 }] }],
  });
  expect(handled).toEqual([]);
});

test('the deletion of an unknown topic id does not reach the controller, which may know the id already', () => {
  const handled: unknown[] = [];
  const handler = route(DeleteTopics, { versions: [1, 6] }, ({ topics }) => {
    handled.push(...topics);
    return { responses: [] };
  });
  expect(
    handleGuarded(handler, 6, { topics: [{ name: null, topicId }], topicNames: [], timeoutMs: 1_000 }),
  ).toMatchObject({
    responses: [{ topicId, errorCode: ErrorCode.UNKNOWN_TOPIC_ID }],
  });
  expect(handled).toEqual([]);
});
