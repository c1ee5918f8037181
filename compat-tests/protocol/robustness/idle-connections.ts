/**
 * Opens many connections and keeps them open. Some send nothing, some receive one response, some send an incomplete frame, and some request
 * much data and never read. Prints the number of connections, then runs until it is killed. Arguments: port, number of connections.
 */
import { connect, type Socket } from 'node:net';
import { bigTopic } from './topics.ts';
import { apiVersions, fetch, int32 } from './requests.ts';

const [port = 0, count = 0] = process.argv.slice(2).map(Number);
/** Connections that are opened at the same time. */
const concurrency = 100;

/** Uses many loopback addresses, because one address has too few ports. */
const sourceAddress = (i: number): string => `127.0.0.${2 + (i % 200)}`;

/** What a connection sends after it is opened. */
const behaviours: readonly ((socket: Socket) => void)[] = [
  () => undefined,
  (socket) => socket.write(apiVersions()),
  (socket) => socket.write(int32(100)),
  (socket) => socket.write(apiVersions().subarray(0, 9)),
];
/** One in 50 connections requests 32 MiB and never reads, so that the broker has to keep responses. */
const neverReadingEvery = 50;

function openConnection(i: number): Promise<Socket> {
  return new Promise((done, failed) => {
    const socket = connect({ port, host: '127.0.0.1', localAddress: sourceAddress(i) });
    socket.once('error', failed);
    socket.once('connect', () => {
      socket.off('error', failed).on('error', () => undefined);
      if (i % neverReadingEvery === 0) {
        socket.pause();
        socket.write(Buffer.concat([fetch(bigTopic, 1), fetch(bigTopic, 2)]));
      } else {
        socket.resume();
        behaviours[i % behaviours.length]?.(socket);
      }
      done(socket);
    });
  });
}

const connections: Socket[] = [];
while (connections.length < count) {
  const batch = Math.min(concurrency, count - connections.length);
  connections.push(
    ...(await Promise.all(Array.from({ length: batch }, (_, i) => openConnection(connections.length + i)))),
  );
}
console.log(connections.length);
setInterval(() => undefined, 1000);
