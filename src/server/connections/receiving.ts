import { Socket, type BoundSocket } from 'node:net';
import { isBun } from '../../base/index.ts';

/** Receives a socket's bytes. */
export interface Receiver {
  /** Returns the buffer for the next bytes. Called before each read. Must not be empty. */
  target(): Buffer;
  /** Called after `count` bytes were written to the buffer. */
  received(count: number): void;
}

/** Node's internal handle of a socket. It is undocumented, so the code below also works without it. */
interface Handled {
  _handle?: BoundSocket | null;
}

/**
 * Returns a paused socket for the accepted connection that reads into the buffers of `receiver`. With 'data' events, producing
 * costs the broker 1.4 times the CPU.
 *
 * Node documents this option (`onread`) only for outgoing sockets. Accepted connections therefore move to a new socket with the
 * same handle. Without Node's handle, 'data' chunks are copied into the buffers.
 */
export function receiveInto(receiver: Receiver, accepted: Socket): Socket {
  const handle = (accepted as Socket & Handled)._handle;
  // The handle of a TLS socket belongs to Node's TLS code.
  if (isBun || handle === undefined || handle === null || 'encrypted' in accepted) {
    accepted.on('data', (chunk: Buffer<ArrayBuffer>) => {
      for (let at = 0; at < chunk.length;) {
        const taken = chunk.copy(receiver.target(), 0, at);
        at += taken;
        receiver.received(taken);
      }
      // Node allocates memory for each TLS record. Left to the garbage collector, it causes full collections.
      if (!isBun && 'encrypted' in accepted && chunk.length === chunk.buffer.byteLength) chunk.buffer.transfer(0);
    });
    closeAfterPause(accepted);
    return accepted.pause();
  }
  (accepted as Socket & Handled)._handle = null;
  const options = {
    handle,
    readable: true,
    writable: true,
    onread: {
      buffer: () => receiver.target(),
      callback: (count: number) => {
        receiver.received(count);
        return true;
      },
    },
  };
  const socket = new Socket(options);
  // `Server.close` waits until the originally accepted socket is closed.
  socket.once('close', () => accepted.destroy());
  return socket.pause();
}

/** A TLS socket emits 'end' even while it is paused. Closing it then would drop the requests that wait for their turn. */
function closeAfterPause(socket: Socket): void {
  const closeIfEnded = (): void => {
    if (socket.readableEnded && !socket.isPaused()) socket.end();
  };
  socket.allowHalfOpen = true;
  socket.on('end', closeIfEnded).on('resume', closeIfEnded);
}
