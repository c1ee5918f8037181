import { X509Certificate } from 'node:crypto';
import type { RequestOptions } from 'node:https';
import { isIP } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { checkServerIdentity, connect, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import { lookUpName, type Address } from '../../../adapters/network/index.ts';
import { contextOptions, type TlsSettings } from './tls-settings.ts';

/** Kafka's default of `socket.connection.setup.timeout.ms`. */
const SETUP_TIMEOUT_MS = 10_000;

const contexts = new WeakMap<TlsSettings, SecureContext>();

/** Opens a TLS connection. Resolves when the certificate of the server is verified. */
export function connectTls(settings: TlsSettings, { host, port }: Address, signal?: AbortSignal): Promise<TLSSocket> {
  return new Promise((connected, failed) => {
    const secureContext = contexts.get(settings) ?? createSecureContext(contextOptions(settings));
    contexts.set(settings, secureContext);
    const socket = connect({
      host,
      port,
      lookup: lookUpName,
      secureContext,
      // SNI has no addresses (RFC 6066).
      ...(isIP(host) === 0 && { servername: host }),
      rejectUnauthorized: settings.trustsAnyServer !== true && (settings.trust?.isOpenSslEnough ?? true),
      // `problemOf` compares the names.
      checkServerIdentity: () => undefined,
    });
    if (signal !== undefined) addAbortSignal(signal, socket);
    socket.setNoDelay(true).setKeepAlive(true);
    socket.setTimeout(SETUP_TIMEOUT_MS, () => socket.destroy(new Error(`no connection within ${SETUP_TIMEOUT_MS} ms`)));
    socket.on('error', failed);
    socket.once('close', () => failed(new Error(`${host}:${port} closed the connection during the TLS handshake`)));
    socket.once('secureConnect', () => {
      socket.setTimeout(0);
      const problem = settings.trustsAnyServer === true ? undefined : problemOf(socket, settings, host);
      if (problem === undefined) connected(socket);
      else socket.destroy(problem);
    });
  });
}

function problemOf(socket: TLSSocket, { trust, checksHostName }: TlsSettings, host: string): Error | undefined {
  const certificate = socket.getPeerCertificate();
  const raw = certificate.raw as Buffer | undefined;
  if (raw === undefined || !(socket.authorized || trust?.accepts(new X509Certificate(raw), 'server', socket))) {
    const code = String(socket.authorizationError);
    return Object.assign(new Error(`the certificate of the server is not trusted: ${code}`), { code });
  }
  return checksHostName ? checkServerIdentity(host, certificate) : undefined;
}

/** Options of an HTTPS request. They apply only if the request has no option `agent`. */
export const clientOptions = (settings: TlsSettings): RequestOptions => ({
  defaultPort: 443,
  createConnection: ({ host, port }, done) => {
    const failed = done as (error: Error) => void;
    connectTls(settings, { host: host ?? '', port: Number(port) }).then((socket) => done(null, socket), failed);
    return undefined;
  },
});
