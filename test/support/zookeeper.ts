/** A ZooKeeper that only creates and lists nodes in its root. */
import { createServer, type Server } from 'node:net';

const CLOSE_SESSION = -11;

const int = (value: number): Buffer => Buffer.from(new Int32Array([value]).buffer).reverse();
export const sized = (...parts: Buffer[]): Buffer => Buffer.concat([int(Buffer.concat(parts).length), ...parts]);

/** One session of a ZooKeeper with these nodes in its root. Returns the responses to the frames in the bytes. */
export function session(names: Set<string>): (bytes: Buffer) => Buffer {
  let isOpen = false;
  const answer = (request: Buffer): Buffer => {
    const header = [request.subarray(0, 4), Buffer.alloc(12)];
    if (!isOpen) {
      isOpen = true;
      return sized(int(0), int(4000), Buffer.alloc(8), sized(Buffer.alloc(16)));
    }
    if (request.readInt32BE(4) !== 1)
      return sized(...header, int(names.size), ...[...names].map((name) => sized(Buffer.from(name))));
    names.add(request.toString('utf8', 13, 12 + request.readInt32BE(8)));
    return sized(...header);
  };
  return function answerAll(bytes: Buffer): Buffer {
    if (bytes.length === 0) return bytes;
    const end = 4 + bytes.readInt32BE(0);
    return Buffer.concat([answer(bytes.subarray(4, end)), answerAll(bytes.subarray(end))]);
  };
}

export function zooKeeper(): Server {
  const names = new Set(['zookeeper']);
  return createServer((socket) => {
    const respond = session(names);
    socket
      .on('error', () => {})
      .on('data', (bytes: Buffer) => {
        socket.write(respond(bytes));
        if (bytes.subarray(-4).equals(int(CLOSE_SESSION))) socket.end();
      });
  });
}
