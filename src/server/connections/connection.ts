import type { Socket } from 'node:net';
import { nextTick, Queue, type Clock, type Logger } from '../../base/index.ts';
import { apiKeyOf, ErrorCode, isInMemory, type Chunk } from '../../wire/index.ts';
import { AnswerPieces } from './answer-pieces.ts';
import type { BufferPool } from './buffer-pool.ts';
import { FrameAssembler } from './frame-assembler.ts';
import type { CloseCause, ConnectionMetrics } from './connection-metrics.ts';
import type { ConnectionContext } from './connection-context.ts';
import type { LoopTurn } from './loop-turn.ts';
import type { Requests } from './listener-security.ts';
import { RefusedRequestError } from '../pipeline.ts';
import type { RequestMemory } from './request-memory.ts';
import type { RequestTiming } from '../request-metrics.ts';
import { receiveInto } from './receiving.ts';

export interface ConnectionLimits {
  /** `socket.request.max.bytes` */
  readonly maxRequestBytes: number;
  /** Limit for concurrent requests on a connection, for APIs that allow more than one. */
  readonly maxPipelined: number;
  /** Limit for response bytes in the socket's write buffer. Above it, no further request begins. */
  readonly maxUnsentBytes: number;
}

/** Receives small frames of all connections. Each connection copies its bytes before the next one reads. */
const sharedReadBuffer = Buffer.allocUnsafeSlow(256 * 1024);

/** A request in the response queue. Responses are sent in the order of their requests. */
interface Slot {
  chunks: readonly Chunk[] | undefined;
  /** The reason if the request is rejected. The connection closes after the responses before it. */
  refusal: string | undefined;
  /** The reason if the connection closes after the response. */
  closing: string | undefined;
  timing: RequestTiming | undefined;
  readonly pipelined: boolean;
  /** Bytes that count as active in the request memory; 0 after their release. */
  heldBytes: number;
}

/** Time for a rejected client to read earlier responses before the connection closes, ms. */
const LINGER_MS = 5_000;
/** Size of the pieces in which a large response is read: the default of a consumer's `max.partition.fetch.bytes`. */
const PIECE_BYTES = 1024 * 1024;
const SMALL_PIECE_BYTES = 16 * 1024;
/** Time that one connection may use the event loop before other connections continue, ms. */
const TURN_MS = 2;
/** Produce requests that may begin before a response has been written, at first and after `QUIET_MS` without a response. */
const FIRST_WINDOW = 2;
const QUIET_MS = 100;

/**
 * A client's connection. It receives frames, passes them to the pipeline and sends the responses in order.
 *
 * As in Apache Kafka, a request begins after the previous one is answered. Only Produce requests run concurrently, up to a limit.
 * While no request may begin, the socket is not read, so a slow client fills the socket buffers of the system instead of the
 * broker's memory.
 *
 * Only a failed write shows that a client has given up and closed its connection. It will send its queued requests again, so each one
 * that is still stored becomes a duplicate. The number of unanswered Produce requests therefore starts low, and grows with each
 * written response.
 */
export class Connection {
  readonly context: ConnectionContext;
  readonly #socket: Socket;
  readonly #pipeline: Requests;
  readonly #limits: ConnectionLimits;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #pool: BufferPool;
  readonly #memory: RequestMemory;
  readonly #loopTurn: LoopTurn;
  readonly #metrics: ConnectionMetrics;
  readonly #frames: FrameAssembler;
  #readTarget: Buffer | undefined;
  readonly #slots = new Queue<Slot>();
  /** Frames of answered Produce requests, to be recycled at the end of the turn. */
  readonly #done: Buffer[] = [];
  /** Whether a request waits for its preparation, such as loading a codec. Later requests must not begin before it. */
  #held = false;
  #corked = false;
  /** Whether a large response is being read and sent. Other responses must wait. */
  #isSendingPieces = false;
  #closed = false;
  #pumping = false;
  /** Start of this connection's turn. */
  #turnStartMs = 0;
  /** Whether the connection waits for the next turn of the event loop, so that other connections can continue. */
  #yielding = false;
  #lastActiveMs: number;
  /** The client is above its quota until this time; 0 if it is not. */
  #mutedUntilMs = 0;
  /** Time at which the next complete frame began to wait for the previous request. */
  #waitingSinceMs: number | undefined;
  /** Produce requests whose response has not been written yet, and the limit for them. */
  #unconfirmed = 0;
  #window = FIRST_WINDOW;
  #confirmedMs = 0;

  constructor(
    socket: Socket,
    context: ConnectionContext,
    options: {
      readonly pipeline: Requests;
      readonly limits: ConnectionLimits;
      readonly clock: Clock;
      readonly logger: Logger;
      readonly pool: BufferPool;
      readonly memory: RequestMemory;
      readonly loopTurn: LoopTurn;
      readonly metrics: ConnectionMetrics;
    },
  ) {
    this.context = context;
    this.#pipeline = options.pipeline;
    this.#limits = options.limits;
    this.#clock = options.clock;
    this.#logger = options.logger;
    this.#pool = options.pool;
    this.#metrics = options.metrics;
    this.#memory = options.memory;
    this.#loopTurn = options.loopTurn;
    this.#frames = new FrameAssembler(options.limits.maxRequestBytes, options.pool, (sizeBytes) => {
      if (sizeBytes > context.maxRequestBytes)
        throw new RefusedRequestError(
          `the client sends ${sizeBytes} bytes before it is authenticated, more than sasl.server.max.receive.size`,
        );
      return options.memory.take(sizeBytes, this.#slots.length > 0);
    });
    this.#socket = receiveInto({ target: () => this.#target(), received: (count) => this.#received(count) }, socket);
    this.#lastActiveMs = options.clock.elapsed();
    context.mute = (forMs) => {
      const untilMs = this.#clock.elapsed() + forMs;
      this.#mutedUntilMs = Math.max(this.#mutedUntilMs, untilMs);
      this.#clock.after(forMs, () => this.#unmuted(untilMs));
    };
    this.#socket.on('drain', () => {
      // Node emits 'drain' after each piece that the system accepts at once, within the same turn.
      if (this.#isSendingPieces) return;
      this.#lastActiveMs = this.#turnStartMs = this.#clock.elapsed();
      this.#pump();
    });
    this.#socket.on('error', (error) =>
      this.#logger.debug('connection lost', { ...this.#about(), error: error.message }),
    );
    this.#socket.on('close', () => this.#end('client'));
  }

  #unmuted(untilMs: number): void {
    // A longer pause has its own timer.
    if (untilMs < this.#mutedUntilMs) return;
    this.#mutedUntilMs = 0;
    this.#lastActiveMs = this.#turnStartMs = this.#clock.elapsed();
    this.#pump();
  }

  /** Continues when memory for the next request is available. */
  readonly #onMemoryAvailable = (): void => {
    this.#lastActiveMs = this.#turnStartMs = this.#clock.elapsed();
    this.#pump();
  };

  /** Starts reading. */
  open(): void {
    const delayMs = this.#memory.connectionDelayMs;
    if (delayMs > 0) this.context.mute(delayMs);
    this.#socket.resume();
  }

  /** Time at which the last bytes were sent or received. */
  get lastActiveMs(): number {
    return this.#lastActiveMs;
  }

  /** Milliseconds since `lastActiveMs`; 0 while a request is active. */
  idleMs(): number {
    return this.#slots.length > 0 ? 0 : this.#clock.elapsed() - this.#lastActiveMs;
  }

  /** Closes the connection immediately and logs `reason`. */
  close(cause: CloseCause, reason: string): void {
    if (this.#closed) return;
    this.#logger[cause === 'refused' || cause === 'limit' ? 'info' : 'debug'](
      `connection closed: ${reason}`,
      this.#about(),
    );
    this.#socket.destroy();
    this.#end(cause, reason);
  }

  /** Closes the connection after the client has received all earlier responses. */
  #closeAfterResponses(reason: string): void {
    if (this.#socket.writableLength === 0) return this.close('refused', reason);
    this.#logger.info(`connection closed: ${reason}`, this.#about());
    this.#end('refused', reason);
    this.#socket.destroySoon();
    this.#clock.after(LINGER_MS, () => this.#socket.destroy());
  }

  #about(): { client: string | null; address: string; listener: string } {
    return { client: this.context.lastClientId, address: this.context.clientAddress, listener: this.context.listener };
  }

  #end(cause: CloseCause, rule = ''): void {
    if (this.#closed) return;
    if (cause === 'refused') this.context.refusal ??= { errorCode: ErrorCode.NONE, rule };
    this.#closed = true;
    this.#metrics.closed[cause]++;
    for (let slot = this.#slots.shift(); slot !== undefined; slot = this.#slots.shift())
      this.#memory.abandoned(slot.heldBytes);
    this.#memory.release(this.#frames.admittedBytes);
    this.#memory.forget(this.#onMemoryAvailable);
    this.context.closed();
  }

  /**
   * Node requests a buffer right after the previous read. Stores it, because `#frames.target` may change before the next read.
   */
  #target(): Buffer {
    return (this.#readTarget = this.#frames.target ?? sharedReadBuffer);
  }

  #received(count: number): void {
    this.#lastActiveMs = this.#turnStartMs = this.#clock.elapsed();
    this.#metrics.receivedBytes += count;
    if (this.#readTarget !== sharedReadBuffer) {
      this.#frames.received(count);
      this.#pump();
      return;
    }
    this.#frames.push(sharedReadBuffer.subarray(0, count));
    this.#pump();
    this.#frames.keep();
  }

  #canBeginNext(): boolean {
    if (this.#mutedUntilMs > 0) return false;
    if (this.#held || this.#isSendingPieces || this.#socket.writableLength >= this.#limits.maxUnsentBytes) return false;
    if (this.#turnStartMs - this.#confirmedMs > QUIET_MS) this.#window = FIRST_WINDOW;
    if (this.#unconfirmed >= this.#window) return false;
    const last = this.#slots.last;
    if (last === undefined) return true;
    if (!last.pipelined || this.#slots.length >= this.#limits.maxPipelined || this.#memory.isCrowded) return false;
    return this.#pipeline.isPipelined(this.#frames.peekApiKey());
  }

  /** Whether this connection, or all connections together, have used up their time. */
  get #isTurnOver(): boolean {
    const nowMs = this.#clock.elapsed();
    return this.#loopTurn.isOver(nowMs) || nowMs - this.#turnStartMs >= TURN_MS;
  }

  /** Whether this connection must wait. It continues in a later turn of the event loop. */
  #yields(): boolean {
    if (this.#yielding || !this.#isTurnOver) return this.#yielding;
    this.#yielding = true;
    this.#loopTurn.later(() => {
      this.#yielding = false;
      this.#turnStartMs = this.#clock.elapsed();
      this.#pump();
    });
    return true;
  }

  #pump(): void {
    if (this.#pumping || this.#closed || this.#slots.last?.refusal !== undefined) return;
    this.#pumping = true;
    try {
      while (!this.#closed && !this.context.isRefused && this.#frames.hasNext()) {
        if (!this.#canBeginNext() || this.#yields()) {
          this.#waitingSinceMs ??= this.#lastActiveMs;
          this.#socket.pause();
          return;
        }
        this.#begin(this.#frames.next() as Buffer);
      }
      if (!this.#closed && this.#frames.waitsForMemory) {
        // With an unanswered request, the connection tries again after the response.
        if (this.#slots.length === 0) this.#memory.await(this.#onMemoryAvailable);
        this.#socket.pause();
        return;
      }
      if (!this.#closed && this.#socket.isPaused()) this.#socket.resume();
    } catch (error) {
      const slot: Slot = {
        chunks: undefined,
        refusal: undefined,
        closing: undefined,
        timing: undefined,
        pipelined: false,
        heldBytes: 0,
      };
      this.#slots.push(slot);
      this.#refused(slot, error as Error);
    } finally {
      this.#pumping = false;
    }
  }

  #begin(frame: Buffer): void {
    const slot: Slot = {
      chunks: undefined,
      refusal: undefined,
      closing: undefined,
      timing: undefined,
      pipelined: this.#pipeline.isPipelined(apiKeyOf(frame)),
      heldBytes: frame.length,
    };
    this.#slots.push(slot);
    if (slot.pipelined) this.#unconfirmed++;
    this.#memory.begun(slot.heldBytes);
    const begun = this.#pipeline.begin(frame, this.context, this.#waitingSinceMs ?? this.#lastActiveMs);
    this.#waitingSinceMs = undefined;
    slot.timing = begun.timing;
    slot.closing = begun.closing;
    // Requests other than Produce are small and already decoded. They may wait for a long time and must not hold up producers.
    if (!slot.pipelined) this.#releaseMemory(slot);
    if (begun.ready !== undefined) {
      this.#held = true;
      void begun.ready.finally(() => {
        this.#held = false;
        this.#pump();
      });
    }
    if (begun.reply instanceof Promise)
      begun.reply.then(
        (chunks) => this.#answered(slot, frame, chunks),
        (error: Error) => this.#refused(slot, error),
      );
    else this.#answered(slot, frame, begun.reply);
  }

  #answered(slot: Slot, frame: Buffer, chunks: readonly Chunk[]): void {
    slot.chunks = chunks;
    this.#releaseMemory(slot);
    if (slot.pipelined && this.#pool.isPooled(frame)) this.#recycleLater(frame);
    this.#sendCompleted();
    if (this.context.closeReason !== undefined && !this.#closed) this.#closeAfterResponses(this.context.closeReason);
    else this.#pump();
  }

  /** Stops counting the request as active. */
  #releaseMemory(slot: Slot): void {
    this.#memory.ended(slot.heldBytes, this.#closed);
    slot.heldBytes = 0;
  }

  /** Recycles a Produce frame at the end of the turn, when its records have been written to the file. */
  #recycleLater(frame: Buffer): void {
    if (this.#done.push(frame) > 1) return;
    this.#clock.endOfTurn(() => {
      for (const each of this.#done.splice(0)) this.#pool.recycle(each);
    });
  }

  /** Sends the responses to earlier requests, then closes the connection. */
  #refused(slot: Slot, { message }: Error): void {
    slot.refusal = message;
    this.#releaseMemory(slot);
    if (!this.#closed) this.#socket.pause();
    this.#sendCompleted();
  }

  /** Sends all completed responses up to the first unfinished one. */
  #sendCompleted(): void {
    for (let slot = this.#slots.first; slot !== undefined && !this.#closed; slot = this.#slots.first) {
      if (this.#isSendingPieces) return;
      if (slot.refusal !== undefined) return this.#closeAfterResponses(slot.refusal);
      if (slot.chunks === undefined) return;
      this.#slots.shift();
      this.#send(slot.chunks, slot);
      if (slot.closing !== undefined) return this.#closeAfterResponses(slot.closing);
    }
  }

  #send(chunks: readonly Chunk[], { timing, pipelined }: Slot): void {
    // With acks=0, a client may close its connection right after its last request.
    if (chunks.length === 0 && pipelined) this.#unconfirmed--;
    if (chunks.length === 0) return;
    const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    timing?.sending(bytes, this.#clock.elapsed());
    if (chunks.every(isInMemory)) this.#write(chunks, bytes, timing, pipelined);
    else this.#sendPieces(new AnswerPieces(chunks, bytes, this.#pool), timing);
  }

  /** Responses that complete in the same turn are sent with one system call. */
  #write(chunks: readonly Buffer[], bytes: number, timing: RequestTiming | undefined, isProduce: boolean): void {
    const last = chunks.length - 1;
    if (!this.#corked) {
      this.#corked = true;
      this.#socket.cork();
      nextTick(() => {
        this.#corked = false;
        this.#lastActiveMs = this.#clock.elapsed();
        this.#socket.uncork();
      });
    }
    const taken = this.#pipeline.outstanding(bytes);
    const sent = (error: Error | null | undefined): void => {
      taken();
      this.#metrics.sentBytes += bytes;
      timing?.sent(this.#clock.elapsed());
      for (const chunk of chunks) this.#pool.recycle(chunk);
      if (isProduce && !error) this.#confirmed();
    };
    for (let i = 0; i < last; i++) this.#socket.write(chunks[i] as Buffer);
    this.#socket.write(chunks[last] as Buffer, sent);
  }

  #confirmed(): void {
    const wasFull = this.#unconfirmed-- >= this.#window++;
    this.#confirmedMs = this.#lastActiveMs;
    if (wasFull) this.#pump();
  }

  /** Reads the next piece of the response after the client has received the previous one. */
  #sendPieces(pieces: AnswerPieces, timing: RequestTiming | undefined): void {
    this.#isSendingPieces = true;
    const write = (piece: Buffer): void => {
      // The pool may free a recycled piece, whose length is then 0.
      const bytes = piece.length;
      const taken = this.#pipeline.outstanding(bytes);
      this.#socket.write(piece, (error) => {
        taken();
        this.#pool.recycle(piece);
        if (error) return;
        this.#metrics.sentBytes += bytes;
        this.#lastActiveMs = this.#clock.elapsed();
        if (!pieces.isOver) return this.#continueInTurn(next);
        timing?.sent(this.#lastActiveMs);
        this.#isSendingPieces = false;
        this.#sendCompleted();
        this.#pump();
      });
    };
    const failed = ({ message }: Error): void => this.close('refused', message);
    const next = (): void => {
      if (this.#closed) return;
      try {
        const piece = pieces.next(this.#pipeline.isCrowded ? SMALL_PIECE_BYTES : PIECE_BYTES);
        if (piece instanceof Promise) piece.then(write).catch(failed);
        else write(piece);
      } catch (error) {
        failed(error as Error);
      }
    };
    next();
  }

  /** Continues now, or in a later turn if this connection has used up its time. */
  #continueInTurn(continuation: () => void): void {
    if (!this.#isTurnOver) return continuation();
    this.#loopTurn.later(() => {
      this.#turnStartMs = this.#clock.elapsed();
      continuation();
    });
  }
}
