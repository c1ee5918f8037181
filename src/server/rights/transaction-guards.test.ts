import { expect, test } from '@jest/globals';
import { Authorizer } from '../../authorization/index.ts';
import { silentLogger, SimulatedClock } from '../../base/index.ts';
import { Acls, emptyImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { Produce } from '../../wire/messages/index.ts';
import { ConnectionContext } from '../connections/connection-context.ts';
import { route } from '../route.ts';
import { authorized } from './index.ts';

test('batches for an unknown topic id do not reach the handler, which may know the id later', () => {
  const handled: unknown[] = [];
  const handler = route(Produce, {}, ({ topicData }) => {
    handled.push(...topicData);
    return { responses: [] };
  });
  const [guarded] = authorized([handler], {
    authorizer: new Authorizer(() => Acls.EMPTY, { superUsers: new Set(), allowsWithoutAcl: false }),
    ...{ image: () => emptyImage(''), createsMissing: () => false, deletesTopics: () => true },
    ...{ clock: new SimulatedClock(), logger: silentLogger, logsAllowed: () => false },
  });
  const principal = { type: 'User', name: 'ann' };
  const connection = new ConnectionContext({ id: 1, listener: 'PLAINTEXT', clientAddress: '10.0.0.1', principal });
  const context = { version: 13, clientId: null, connection, maxReplyBytes: Infinity };
  const topicId = 'AAAAAAAAAAAAAAAAAAAAAg';
  const topicData = [{ name: '', topicId, partitionData: [{ index: 0, records: null }] }];
  const request = { transactionalId: null, acks: -1, timeoutMs: 1_000, topicData };
  const response = guarded?.handle(request, context, guarded.preparation(request, context));
  expect(handled).toEqual([]);
  expect(response).toMatchObject({
    responses: [{ topicId, partitionResponses: [{ index: 0, errorCode: ErrorCode.UNKNOWN_TOPIC_ID, baseOffset: -1 }] }],
  });
});
