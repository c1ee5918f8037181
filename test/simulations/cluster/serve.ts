import { ConnectionContext } from '../../../src/server/index.ts';
import type { Accept } from './network.ts';

let connections = 0;

/** Returns the response to a request frame, both without the size prefix. Rejects if the connection must be closed. */
export type AnswerFrame = (frame: Buffer, client: ConnectionContext) => Promise<Buffer>;

/** Serves the requests of a connection one after another. */
export function serve(listener: string, answer: AnswerFrame): Accept {
  return (link) => {
    const context = new ConnectionContext({ id: ++connections, listener, clientAddress: '127.0.0.1' });
    let received = Buffer.alloc(0);
    let last = Promise.resolve();
    return {
      data: (bytes) => {
        received = Buffer.concat([received, bytes]);
        while (received.length >= 4 && received.length >= 4 + received.readInt32BE()) {
          const end = 4 + received.readInt32BE();
          const frame = received.subarray(4, end);
          received = received.subarray(end);
          last = last.then(async () => link.write(withSize(await answer(frame, context)))).catch(() => link.close());
        }
      },
      closed: () => context.closed(),
    };
  };
}

function withSize(frame: Buffer): Buffer {
  const size = Buffer.alloc(4);
  size.writeInt32BE(frame.length);
  return Buffer.concat([size, frame]);
}
