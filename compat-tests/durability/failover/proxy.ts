/** A sidecar: `proxy.ts HOST OFFSET PORT…` passes each port on to the one that is OFFSET higher. After SIGHUP, it is away for a second. */
import { connect, createServer, type Server, type Socket } from 'node:net';

const AWAY_MS = 1_000;
const [host = '', offset, ...ports] = process.argv.slice(2);
const sockets = new Set<Socket>();

function carry(from: Socket, to: Socket): void {
  sockets.add(from.setNoDelay());
  from.on('error', () => {}).pipe(to);
  from.once('close', () => sockets.delete(from) && to.destroy());
}

const listen = (): Server[] =>
  ports.map((port) =>
    createServer((outer) => {
      const inner = connect(Number(port) + Number(offset), host);
      carry(outer, inner);
      carry(inner, outer);
    }).listen(Number(port), host),
  );

let servers = listen();
process.on('SIGHUP', () => {
  for (const server of servers) server.close();
  for (const socket of sockets) socket.destroy();
  setTimeout(() => (servers = listen()), AWAY_MS);
});
