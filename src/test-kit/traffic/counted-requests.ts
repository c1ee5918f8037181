/** Gives the counts of `--coverage` each request, and the response as its client gets it. */
import { Exchange, type Counts } from '../../observing/index.ts';
import type { Interceptor } from '../../server/index.ts';
import { isInMemory, type Chunk } from '../../wire/index.ts';
import { ApiVersions } from '../../wire/messages/index.ts';
import { answerBody } from '../recording/recorder.ts';

/** The size and the correlation id. */
const HEAD_BYTES = 8;

export const countedRequests =
  (counts: Counts, next: Interceptor): Interceptor =>
  (frame, connection, run) => {
    const exchange = Exchange.read(frame, connection);
    const delivered = exchange && counts.requested(exchange);
    if (exchange === undefined || delivered === undefined) return next(frame, connection, run);
    const { api, version } = exchange;
    // For responses whose records are still on the disk.
    let ofHandler: unknown;
    const begun = next(frame, connection, (change = (reply) => reply, other) =>
      run((reply) => (ofHandler = change(reply)), other),
    );
    const count = (chunks: readonly Chunk[]): readonly Chunk[] => {
      if (chunks.length === 0 || connection.isClosed) return chunks;
      const bytes = chunks.every(isInMemory) ? Buffer.concat(chunks) : undefined;
      if (bytes === undefined) delivered(ofHandler);
      // An unknown version of ApiVersions gets a response of version 0.
      else if (api.apiKey === ApiVersions.request.apiKey && bytes.length >= HEAD_BYTES + 2)
        delivered({ errorCode: bytes.readInt16BE(HEAD_BYTES) });
      else delivered(answerBody(api.apiKey, version, bytes.subarray(4)));
      return chunks;
    };
    return { ...begun, reply: begun.reply instanceof Promise ? begun.reply.then(count) : count(begun.reply) };
  };
