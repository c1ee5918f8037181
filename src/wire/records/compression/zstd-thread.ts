/** Runs the WebAssembly version of zstd in a worker thread, because it cannot use the thread pool or pause. */
import type * as Threads from 'node:worker_threads';
import { nodeThreads, Slots, systemClock, type Timer } from '../../../base/index.ts';

/** The thread ends after this time without a call, because the memory of WebAssembly never shrinks. */
const IDLE_MS = 10_000;

/** A text, because the bundles have no file for it. */
const PROGRAM = `
const { parentPort, workerData } = require('node:worker_threads');
const wasm = require('node:module').createRequire(workerData)('@bokuweb/zstd-wasm');
wasm.init().then(() => parentPort.on('message', ({ method, data, option }) => {
  try {
    const result = wasm[method](data, option);
    parentPort.postMessage(result, [result.buffer]);
  } catch (error) {
    parentPort.postMessage(String(error.message));
  }
}));`;

type Call =
  | { readonly method: 'compress'; readonly option: number }
  | { readonly method: 'decompress'; readonly option: { readonly defaultHeapSize: number } };

/** The bytes, or the library's error message; undefined if the thread has ended. */
type Reply = Uint8Array | string | undefined;

export class ZstdThread {
  readonly #calls = new Slots(1);
  #worker: Threads.Worker | undefined;
  #idle: Timer | undefined;
  #onReply: ((reply: Reply) => void) | undefined;

  /** Resolves to undefined if no thread can run, as under Node's permission model. Rejects with the library's error. */
  call(call: Call, input: Buffer): Promise<Uint8Array | undefined> {
    return this.#calls.run(async () => {
      // Without this copy, the message would contain all memory of which `input` is a part.
      const data = new Uint8Array(input);
      this.#idle?.cancel();
      const worker = (this.#worker ??= this.#start());
      if (worker === undefined) return undefined;
      worker.ref();
      worker.postMessage({ ...call, data }, [data.buffer]);
      const reply = await new Promise<Reply>((resolve) => (this.#onReply = resolve));
      this.#onReply = undefined;
      worker.unref();
      this.#idle = systemClock.after(IDLE_MS, () => this.#end(worker));
      if (typeof reply === 'string') throw new Error(reply);
      return reply;
    });
  }

  #start(): Threads.Worker | undefined {
    try {
      const { Worker } = nodeThreads();
      // The flags and preloaded modules of a test runner must not apply.
      const worker = new Worker(PROGRAM, { eval: true, workerData: import.meta.url, execArgv: [], env: {} });
      worker.on('message', (reply: Reply) => this.#onReply?.(reply));
      for (const event of ['error', 'exit']) worker.on(event, () => this.#end(worker));
      return worker;
    } catch {
      return undefined;
    }
  }

  #end(worker: Threads.Worker): void {
    if (this.#worker !== worker) return;
    this.#worker = undefined;
    this.#onReply?.(undefined);
    void worker.terminate();
  }
}
