import { connectTcp, type Connect } from '../../../adapters/network/index.ts';
import { connectTls } from '../tls/tls-client.ts';
import type { TlsSettings } from '../tls/tls-settings.ts';
import { signIn } from './client-sign-in.ts';
import type { Login } from './login.ts';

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
  async (to, events) => {
    const socket = await connectTls(settings, to, events.signal);
    socket.on('data', (bytes: Buffer) => events.data(bytes));
    let error: Error | undefined;
    socket.on('error', (cause: Error) => {
      error = cause;
      // Node leaves the socket open after a TLS alert.
      socket.destroy();
    });
    socket.once('close', () => events.closed(error));
    return { write: (bytes) => void socket.write(bytes), close: () => void socket.destroy() };
  };
