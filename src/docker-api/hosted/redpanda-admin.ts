/** The part of Redpanda's admin API that suites use to set up and to wait. */
import * as v from 'valibot';
import { silentLogger, systemClock, systemRandom } from '../../base/index.ts';
import { HttpListener, readBody } from '../../adapters/http/index.ts';
import { alterUsers, brokerTransport, Client } from '../../client/index.ts';
import { NO_LEADER } from '../../metadata/index.ts';
import { publishedAs, type Redpanda } from '../../containers/container/index.ts';
import type { RunningBrokers } from '../../launch/index.ts';
import type { HostedContainer } from './container.ts';
import type { Summary } from './summary.ts';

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

/** Rejects with the system's error. */
export async function openRedpandaAdmin(
  container: HostedContainer,
  { port: target, hasTls, superUsers }: Redpanda['admin'],
  running: RunningBrokers,
  summary: Summary,
): Promise<void> {
  const listener = { host: 'localhost', port: publishedAs(container.service, target)?.port ?? 0 };
  const security = await running.security({ ...listener, hasTls, hasUsers: superUsers !== undefined });
  const failure = (code: number, message: string): Response => Response.json({ message, code }, { status: code });

  async function answer(request: Request, caller: string | undefined): Promise<Response> {
    const line = `${request.method} ${new URL(request.url).pathname}`;
    if (line === 'GET /') return failure(404, 'Not found');
    if (line === 'GET /v1/status/ready') return Response.json({ status: 'ready' });
    if (superUsers?.includes(caller ?? '') === false) return failure(403, 'Forbidden (superuser role required)');
    const cluster = await running.contentsTarget();
    const image = cluster.image();
    if (line === 'GET /v1/security/users') return Response.json(image.scramCredentials.users());
    if (line === 'GET /v1/cluster/health_overview') {
      const leaderless = [...image.topics].flatMap(({ name, partitions }) =>
        partitions.flatMap(({ leader }, at) => (leader === NO_LEADER ? `kafka/${name}/${at}` : [])),
      );
      const nodes = [...image.brokers.keys()];
      return Response.json({
        is_healthy: leaderless.length === 0,
        controller_id: nodes[0],
        all_nodes: nodes,
        nodes_down: [],
        leaderless_partitions: leaderless,
      });
    }
    if (line !== 'POST /v1/security/users') {
      summary.refused(container, `Ottla does not have ${line} of Redpanda's admin API`);
      return failure(501, `Ottla does not have ${line} of Redpanda's admin API`);
    }
    const body = v.safeParse(NEW_USER, (await readBody(request, MAX_BYTES))?.toString());
    if (!body.success) return failure(400, body.issues[0].message);
    const { username: user, password, algorithm: mechanism } = body.output;
    const client = new Client({ transport: brokerTransport(cluster.access), clock: systemClock });
    const [outcome] = await alterUsers(client, [{ user, password, mechanism }], systemRandom).finally(() =>
      client.close(),
    );
    return outcome?.error === undefined ? new Response() : failure(400, outcome.error.message);
  }

  const http = new HttpListener({
    name: "Redpanda's admin API",
    listener,
    security,
    openPaths: ['/', '/v1/status/ready'],
    maxConnections: 100,
    keepsAlive: true,
    timeoutMs: 60_000,
    clock: systemClock,
    logger: silentLogger,
    load: () => Promise.resolve((request, { user }) => answer(request, user)),
  });
  container.openPorts.set(target, await http.open());
  container.servers.push({ stop: () => http.close() });
}
