import { expect, test } from '@jest/globals';
import { RecordingLogger, SimulatedClock } from '../base/index.ts';
import { encodeRequestFrame } from '../wire/index.ts';
import { Metadata } from '../wire/messages/index.ts';
import { ConnectionContext } from './connections/connection-context.ts';
import { Pipeline } from './pipeline.ts';
import { route } from './route.ts';

test('a request whose preparation fails is refused, and later ones on the connection may start', async () => {
  const logger = new RecordingLogger();
  const failing = route(
    Metadata,
    {
      versions: [0, 13],
      preparation: () => Promise.reject(new Error('a codec cannot be loaded')),
    },
    () => ({ brokers: [], topics: [] }),
  );
  const pipeline = new Pipeline([failing], {
    logger,
    clock: new SimulatedClock(),
    metrics: undefined,
    maxReplyBytes: 1,
    maxUnsentBytes: 1,
  });
  const header = { correlationId: 1, clientId: 'test' };
  const frame = Buffer.concat(encodeRequestFrame(Metadata.request, 12, header, { topics: [] })).subarray(4);
  const connection = new ConnectionContext({ id: 1, listener: 'PLAINTEXT', clientAddress: '127.0.0.1' });
  const { ready, reply } = pipeline.begin(frame, connection, 0);
  await Promise.all([
    expect(ready).resolves.toBeUndefined(),
    expect(reply).rejects.toThrow('Metadata could not be answered'),
  ]);
  expect(logger.lines).toMatchObject([{ level: 'error', fields: { error: { message: 'a codec cannot be loaded' } } }]);
});
