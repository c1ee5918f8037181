import { connect as connectTls, type TLSSocket } from 'node:tls';
import { connectTcp, lookUpName, type Address, type Connect, type Link, type LinkEvents } from '../../network/index.ts';
import { clientOptions } from '../tls/tls-acceptor.ts';
import type { TlsSettings } from '../tls/tls-settings.ts';
import { signIn } from './client-sign-in.ts';
import type { Login } from './login.ts';

const SETUP_TIMEOUT_MS = 10_000;

/** Opens connections to other nodes with TLS, with SASL, or both. */
export function secureConnect({
  tls,
  login,
}: {
  readonly tls: TlsSettings | undefined;
  readonly login: Login | undefined;
}): Connect {
  const connect = tls === undefined ? connectTcp : overTls(tls);
  return login === undefined ? connect : (to, events) => signIn(connect, login, to, events);
}

const overTls =
  (settings: TlsSettings): Connect =>
  (to, events) =>
    new Promise((connected, failed) => {
      const socket = connectTls({ ...clientOptions(settings), ...to, lookup: lookUpName });
      socket.setNoDelay(true);
      socket.setKeepAlive(true);
      follow(socket, to, events, { connected, failed });
    });

function follow(
  socket: TLSSocket,
  { host, port }: Address,
  events: LinkEvents,
  { connected, failed }: { connected: (link: Link) => void; failed: (error: Error) => void },
): void {
  let error: Error | undefined;
  socket.setTimeout(SETUP_TIMEOUT_MS, () => socket.destroy(new Error(`no connection within ${SETUP_TIMEOUT_MS} ms`)));
  socket.on('error', (cause: Error) => {
    error = cause;
  });
  socket.on('data', (bytes: Buffer) => events.data(bytes));
  socket.once('close', () =>
    failed(error ?? new Error(`${host}:${port} closed the connection during the TLS handshake`)),
  );
  socket.once('secureConnect', () => {
    socket.setTimeout(0);
    socket.once('close', () => events.closed(error));
    connected({ write: (bytes) => void socket.write(bytes), close: () => void socket.destroy() });
  });
}
