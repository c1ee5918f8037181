import { Agent, request } from 'node:http';
import { freePort } from '../../compat-tests/brokers.ts';
import { cpuMs, startCommand, type Workload } from './workload.ts';

const CONNECTIONS = 8;
const REQUESTS = 2000;
const fields = Array.from({ length: 10 }, (_, index) => ({ name: `field${index}`, type: 'string', default: '' }));
const REGISTRATION = JSON.stringify({ schema: JSON.stringify({ type: 'record', name: 'Order', fields }) });

/** The requests that each start of a producer or consumer sends. bench/registry.ts has more, for one build. */
export const registryRequests: Workload = {
  title: 'schema registry',
  rounds: 5,
  async prepare(checkout) {
    const port = await freePort();
    const broker = await startCommand(checkout, '--no-metrics', '--schema-registry-port', String(port));
    const agent = new Agent({ keepAlive: true });
    const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' };
    const send = (path: string, body?: string): Promise<void> =>
      new Promise((resolve, reject) => {
        const method = body === undefined ? 'GET' : 'POST';
        const sent = request({ agent, host: '127.0.0.1', port, path, method, headers }, (response) => {
          if (response.statusCode !== 200) reject(new Error(`${path}: ${response.statusCode}`));
          response.resume().on('end', resolve);
        });
        sent.on('error', reject).end(body);
      });
    const cpuMicroseconds = async (path: string, body?: string): Promise<number> => {
      const before = cpuMs(broker.pid);
      const connection = async (): Promise<void> => {
        for (let sent = 0; sent < REQUESTS / CONNECTIONS; sent++) await send(path, body);
      };
      await Promise.all(Array.from({ length: CONNECTIONS }, connection));
      return ((cpuMs(broker.pid) - before) * 1000) / REQUESTS;
    };
    const measure = async (): Promise<Record<string, number>> => ({
      'register a known schema, CPU µs': await cpuMicroseconds('/subjects/orders-value/versions', REGISTRATION),
      'schema by id, CPU µs': await cpuMicroseconds('/schemas/ids/1'),
    });
    await measure();
    return { measure, dispose: () => broker.dispose() };
  },
};
