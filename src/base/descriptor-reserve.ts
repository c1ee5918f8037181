import type { Server, Socket } from 'node:net';
import { openFileLimit } from './process-status.ts';

/** No more descriptors than this, or than a quarter of the limit, are kept for logs and for connections to other nodes. */
const MAX_RESERVED = 1024;
/** Each port accepts this many in any case, so that a leak at another one locks out neither brokers nor health checks. */
const MIN_CONNECTIONS = 16;

/**
 * Makes a server close new connections while the process is near its limit of open files, which is known only on Linux. For those,
 * it emits 'drop' instead of 'connection'.
 */
export function reserveDescriptors(server: Server): void {
  const handlers = server.listeners('connection') as ((socket: Socket) => void)[];
  let open = 0;
  let limit: number | undefined;
  const closed = (): void => void open--;
  const isInReserve = (socket: Socket & { readonly _handle?: { readonly fd?: number } }): boolean => {
    limit ??= openFileLimit() ?? Infinity;
    // A socket gets the lowest free descriptor, so all lower ones are in use. Node has no documented way to count them.
    const free = limit - (socket._handle?.fd ?? 0);
    // The reserve grows with the connections, so they get at least half of the descriptors that the logs leave.
    return free <= Math.min(open, limit / 4, MAX_RESERVED);
  };
  server.removeAllListeners('connection').on('connection', (socket: Socket) => {
    if (open >= MIN_CONNECTIONS && isInReserve(socket)) {
      server.emit('drop', { remoteAddress: socket.remoteAddress });
      socket.destroy();
      return;
    }
    open++;
    socket.on('close', closed);
    for (const handle of handlers) handle(socket);
  });
}

/** The log message for a 'drop'. */
export const NEAR_FILE_LIMIT =
  'connection refused: the process is near its limit of open files; raise the limit (ulimit -n), or look for a client that leaks connections';
