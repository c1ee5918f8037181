/** The servers beside brokers and registries: a port that only waits need, Ryuk, and a part of Redpanda's admin API. */
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import * as v from 'valibot';
import { listen, silentLogger, systemClock, type Timer } from '../../../base/index.ts';
import { HttpListener, readBody } from '../../../adapters/http/index.ts';
import { ListenError } from '../../../server/index.ts';
import { publishedAs, type Redpanda } from '../../compose/index.ts';
import type { RunningBrokers } from '../../launch/index.ts';
import type { ScriptResult } from '../../settings/index.ts';
import type { HostedContainer } from './container.ts';
import type { Summary } from './summary.ts';

const RYUK_PORT = 8080;
/** Ryuk's default of RYUK_RECONNECTION_TIMEOUT. */
const RECONNECTION_MS = 10_000;
const MAX_BYTES = 64 * 1024;
const NEW_USER = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    username: v.string(),
    password: v.string(),
    algorithm: v.optional(v.picklist(['SCRAM-SHA-256', 'SCRAM-SHA-512']), 'SCRAM-SHA-256'),
  }),
);

/** Rejects with ListenError. */
async function open(container: HostedContainer, target: number, serve: (socket: Socket) => void): Promise<void> {
  const port = publishedAs(container.service, target)?.port;
  if (port !== undefined) {
    const sockets = new Set<Socket>();
    const accept = (socket: Socket): void => {
      sockets.add(socket.on('error', () => {}).once('close', () => sockets.delete(socket)));
      serve(socket);
    };
    const { servers } = await listen(() => createServer(accept), { host: 'localhost', port }).catch((cause: Error) => {
      throw new ListenError({ name: container.role, host: 'localhost', port }, cause);
    });
    const stop = async (): Promise<void> => {
      for (const socket of sockets) socket.destroy();
      await Promise.all(servers.map((server) => server[Symbol.asyncDispose]()));
    };
    container.servers.push({ stop, setPaused: () => {} });
  }
  container.openPorts.set(target, port);
  container.portsChanged();
}

/** Answers ZooKeeper's `ruok`, and closes the connection. */
export const openPlaceholder = (container: HostedContainer, target: number, onClient: () => void): Promise<void> =>
  open(container, target, (socket) =>
    socket.once('data', (data) => (data.includes('ruok') ? socket.end('imok') : (onClient(), socket.destroy()))),
  );

/** Each line of a client has filters. When no client is left, the containers that pass one are removed. */
export async function openRyuk(container: HostedContainer, remove: (labels: readonly string[]) => void): Promise<void> {
  const filters = new Set<string>();
  let clients = 0;
  let timer: Timer | undefined;
  const reap = (): void => {
    for (const labels of [...filters].map((each) => new URLSearchParams(each).getAll('label')))
      if (labels.length > 0) remove(labels);
  };
  await open(container, RYUK_PORT, (socket) => {
    clients++;
    timer?.cancel();
    socket.on('data', () => socket.bytesRead > MAX_BYTES && socket.destroy());
    socket.once('close', () => --clients === 0 && (timer = systemClock.after(RECONNECTION_MS, reap)));
    createInterface({ input: socket })
      .on('error', () => {})
      .on('line', (line) => filters.add(line) && socket.write('ACK\n'));
  });
  container.log.print('Ottla removes its containers. For tools that wait for the log of Ryuk: Started!\n');
}

/** Serves the pages for which tests wait, and the creation of users. */
export async function openRedpandaAdmin(
  container: HostedContainer,
  { port: target, hasTls, superUsers }: Redpanda['admin'],
  running: RunningBrokers,
  runScript: (words: readonly string[]) => Promise<ScriptResult>,
  summary: Summary,
): Promise<void> {
  const listener = { host: 'localhost', port: publishedAs(container.service, target)?.port ?? 0 };
  const security = await running.security({ ...listener, hasTls, hasUsers: superUsers !== undefined });
  const failure = (code: number, message: string): Response => Response.json({ message, code }, { status: code });

  async function answer(request: Request, user: string | undefined): Promise<Response> {
    const line = `${request.method} ${new URL(request.url).pathname}`;
    if (line === 'GET /') return failure(404, 'Not found');
    if (line === 'GET /v1/status/ready') return Response.json({ status: 'ready' });
    if (superUsers?.includes(user ?? '') === false) return failure(403, 'Forbidden (superuser role required)');
    if (line !== 'POST /v1/security/users') {
      summary.refused(container, `Ottla does not have ${line} of Redpanda's admin API`);
      return failure(501, `Ottla does not have ${line} of Redpanda's admin API`);
    }
    const body = v.safeParse(NEW_USER, (await readBody(request, MAX_BYTES))?.toString());
    if (!body.success) return failure(400, body.issues[0].message);
    const { username, password, algorithm } = body.output;
    const config = `${algorithm}=[password=${password}]`;
    const { status, stderr } = await runScript([
      'kafka-configs',
      '--alter',
      '--user',
      username,
      '--add-config',
      config,
    ]);
    return status === 0 ? new Response() : failure(400, stderr);
  }

  const http = new HttpListener({
    ...{ name: "Redpanda's admin API", listener, security, openPaths: ['/', '/v1/status/ready'] },
    ...{ maxConnections: 100, keepsAlive: true, timeoutMs: 60_000, clock: systemClock, logger: silentLogger },
    load: () => Promise.resolve((request, { user }) => answer(request, user)),
  });
  container.openPorts.set(target, await http.open());
  container.servers.push({ stop: () => http.close() });
}
