import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { systemClock } from '../../src/base/index.ts';
import { encodeRequestFrame, type Input, type Message } from '../../src/wire/index.ts';
import { BufferPool } from '../../src/server/connections/buffer-pool.ts';
import { FrameAssembler } from '../../src/server/connections/frame-assembler.ts';

const CORRELATION_ID_AT = 8;
const HEAD_BYTES = CORRELATION_ID_AT + 4;
/** Smaller frames are copied and sent as one buffer; of larger frames, only the changed header is copied. */
const COPIED_BYTES = 1024;
const MAX_FRAME_BYTES = 256 * 1024 * 1024;
/** Receive buffer for small frames, shared by all connections: each processes its bytes before the next one reads. */
const smallFrames = Buffer.allocUnsafeSlow(256 * 1024);

export interface Target {
  readonly host: string;
  readonly port: number;
  /** Connects with TLS, and accepts any certificate. */
  readonly isSecure?: boolean;
}

/** Encodes a request for repeated sending. Only its correlation id changes. */
export function prepare<Q extends Message>(request: Q, version: number, value: Input<Q>): Buffer {
  return Buffer.concat(encodeRequestFrame(request, version, { correlationId: 0, clientId: 'load' }, value));
}

/**
 * A connection of the load generator. Sends prepared frames, all frames of a turn with one system call, and receives responses
 * in order. The memory of a response is reused as soon as `onReply` returns.
 */
export class Connection {
  readonly #socket: Socket;
  readonly #pool = new BufferPool(64 * 1024 * 1024, systemClock);
  readonly #frames = new FrameAssembler(MAX_FRAME_BYTES, this.#pool);
  readonly #pending: ((frame: Buffer) => void)[] = [];
  readonly #failed: (error: Error) => void;
  /** Index of the oldest pending request. */
  #first = 0;
  #isCorked = false;
  #correlationId = 0;

  private constructor(target: Target, opened: () => void, failed: (error: Error) => void) {
    this.#failed = failed;
    this.#socket = target.isSecure === true ? this.#connectTls(target, opened) : this.#connectTcp(target, opened);
    this.#socket.on('error', failed);
    this.#socket.on('close', () => {
      if (this.#pending.length > this.#first) failed(new Error('the broker closed the connection'));
    });
  }

  static open(target: Target): Promise<Connection> {
    return new Promise((done, failed) => {
      const connection: Connection = new Connection(target, () => done(connection), failed);
    });
  }

  /** Sends a prepared frame with a new correlation id. `onReply` receives the response without its size field. */
  send(prepared: Buffer, onReply: (frame: Buffer) => void): void {
    const copied = prepared.length <= COPIED_BYTES ? prepared.length : HEAD_BYTES;
    const head = Buffer.allocUnsafe(copied);
    prepared.copy(head, 0, 0, copied);
    head.writeInt32BE(++this.#correlationId, CORRELATION_ID_AT);
    this.#pending.push(onReply);
    if (!this.#isCorked) {
      this.#isCorked = true;
      this.#socket.cork();
      process.nextTick(() => {
        this.#isCorked = false;
        this.#socket.uncork();
      });
    }
    this.#socket.write(head);
    if (copied < prepared.length) this.#socket.write(prepared.subarray(copied));
  }

  request(prepared: Buffer): Promise<Buffer> {
    return new Promise((done) => this.send(prepared, (frame) => done(Buffer.from(frame))));
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Closes without TIME_WAIT, so that many short connections do not use up the ports. */
  reset(): void {
    this.#socket.resetAndDestroy();
  }

  #connectTcp({ host, port }: Target, opened: () => void): Socket {
    let target: Buffer = smallFrames;
    const onread = {
      buffer: () => (target = this.#frames.target ?? smallFrames),
      callback: (count: number) => {
        if (target === smallFrames) this.#frames.push(smallFrames.subarray(0, count));
        else this.#frames.received(count);
        this.#deliver();
        return true;
      },
    };
    return connect({ host, port, noDelay: true, onread }, opened);
  }

  #connectTls({ host, port }: Target, opened: () => void): Socket {
    const socket = connectTls({ host, port, rejectUnauthorized: false }, opened);
    socket.setNoDelay(true);
    return socket.on('data', (chunk: Buffer) => {
      this.#frames.push(chunk);
      this.#deliver();
    });
  }

  #deliver(): void {
    for (let frame = this.#frames.next(); frame !== undefined; frame = this.#frames.next()) {
      const onReply = this.#pending[this.#first++];
      if (this.#first > 1024) {
        this.#pending.splice(0, this.#first);
        this.#first = 0;
      }
      if (onReply === undefined) return this.#failed(new Error('received a response without a pending request'));
      onReply(frame);
      this.#pool.recycle(frame);
    }
    this.#frames.keep();
  }
}
