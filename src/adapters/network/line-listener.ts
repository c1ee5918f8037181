import { connect, createServer, type Socket } from 'node:net';
import { listen } from '../../base/index.ts';

export interface LineLimits {
  readonly maxLength: number;
  /** How long a connection can be silent before the end of its line. */
  readonly timeoutMs: number;
}

/** A connection whose first line has arrived. */
export interface LineConnection {
  /** Resolves when the peer has closed its direction, or is gone. */
  readonly inputEnded: Promise<void>;
  /** Does nothing after the end of the connection. */
  readonly write: (text: string) => void;
  /** Closes the connection after the text so far. */
  readonly end: () => void;
}

/** Listens on a free port of 127.0.0.1 for connections that send one line and then read text. Resolves to the port. */
export async function listenForLines(
  limits: LineLimits,
  onLine: (line: string, connection: LineConnection) => void,
): Promise<number> {
  const accept = (socket: Socket): void => readLine(socket, limits, (line) => onLine(line, connectionOf(socket)));
  const address = { host: '127.0.0.1', port: 0 };
  return (await listen(() => createServer({ allowHalfOpen: true, noDelay: true }, accept), address)).port;
}

function readLine(socket: Socket, { maxLength, timeoutMs }: LineLimits, then: (line: string) => void): void {
  let text = '';
  const close = (): void => void socket.destroy();
  const read = (chunk: string): void => {
    text += chunk;
    if (text.length > maxLength) return close();
    if (!chunk.includes('\n')) return;
    socket.off('data', read).off('end', close).setTimeout(0).resume();
    then(text.slice(0, text.indexOf('\n')));
  };
  socket.setEncoding('utf8').setTimeout(timeoutMs, close).on('error', close).on('end', close).on('data', read);
}

const connectionOf = (socket: Socket): LineConnection => ({
  inputEnded: new Promise((ended) => socket.once('end', ended).once('close', () => ended())),
  write: (text) => void (socket.writable && socket.write(text)),
  end: () => socket.destroySoon(),
});

/** The rest of a line that begins with the token. */
export function afterToken(line: string, token: string): string | undefined {
  const [given, own] = [Buffer.from(line.slice(0, token.length)), Buffer.from(token)];
  const isSame = given.length === own.length && process.getBuiltinModule('node:crypto').timingSafeEqual(given, own);
  return isSame ? line.slice(token.length) : undefined;
}

/** Sends a line to `listenForLines`, and resolves to all text of the response. Rejects with the system's error. */
export function sendLine(port: number, line: string, timeoutMs: number): Promise<string> {
  const socket = connect({ host: '127.0.0.1', port, timeout: timeoutMs });
  socket.on('timeout', () => socket.destroy(new Error(`no response within ${timeoutMs / 1_000} s`))).write(`${line}\n`);
  return process.getBuiltinModule('node:stream/consumers').text(socket);
}
