/** A process that delays each request to an S3 server on loopback. Arguments: its port, ms. Prints its own endpoint. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';

const [port = 0, delayMs = 0] = process.argv.slice(2).map(Number);

const server = createServer({ noDelay: true }, (client) => {
  // The buffer is reused unless the client's socket still holds it. This halves the processor time of the relay.
  let buffer = Buffer.allocUnsafeSlow(2 ** 20);
  const callback = (bytes: number): boolean => {
    client.write(buffer.subarray(0, bytes));
    if (client.writableLength > 0) buffer = Buffer.allocUnsafeSlow(2 ** 20);
    return !client.writableNeedDrain;
  };
  const store = connect({ host: '127.0.0.1', port, noDelay: true, onread: { buffer: () => buffer, callback } });
  client.on('drain', () => store.resume());
  client.on('data', (bytes) => setTimeout(() => store.write(bytes), delayMs));
  store.on('error', () => client.destroy()).on('close', () => client.end());
  client.on('error', () => store.destroy()).on('close', () => store.destroy());
});
await once(server.listen(0, '127.0.0.1'), 'listening');
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
