/** A TCP proxy between the relay of a hunt and the database. It logs what reaches the database, and shares no code with the hunt. */
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';

/** Resolves to the URL that leads through the proxy. */
export async function logRequestsTo(databaseUrl: string, logFile: string): Promise<string> {
  const url = new URL(databaseUrl);
  const target = { host: url.hostname, port: Number(url.port), noDelay: true };
  const note = (entry: object): void => appendFileSync(logFile, `${JSON.stringify({ atMs: Date.now(), ...entry })}\n`);
  const server = createServer({ noDelay: true }, (client) => {
    const database = connect(target);
    let query = '';
    client.on('data', (chunk) => (query += chunk.toString('latin1')));
    database.on('data', () => {
      if (query !== '') note({ answeredQuery: query });
      query = '';
    });
    client.on('error', () => database.end()).on('close', () => note({ hasDisconnected: true }));
    database.on('error', () => client.destroy());
    client.pipe(database).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  url.port = String((server.address() as AddressInfo).port);
  return url.href;
}
