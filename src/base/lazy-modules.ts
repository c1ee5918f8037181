/** Modules of Node that a broker does not need for its start. Loading them takes 5 % of the start and 0.8 MiB. */
import type * as Crypto from 'node:crypto';
import type * as Http from 'node:http';
import type * as Https from 'node:https';
import { createRequire } from 'node:module';
import type * as Threads from 'node:worker_threads';
import type * as Zlib from 'node:zlib';

function onFirstUse(name: string): () => unknown {
  let loaded: unknown;
  return () => (loaded ??= createRequire(import.meta.url)(name) as unknown);
}

export const nodeCrypto = onFirstUse('node:crypto') as () => typeof Crypto;
export const nodeThreads = onFirstUse('node:worker_threads') as () => typeof Threads;
export const nodeZlib = onFirstUse('node:zlib') as () => typeof Zlib;
/** From Node 22 on, `import()` of this module also loads the classes of `fetch`, which blocks the event loop for 0.1 s. */
export const nodeHttp = onFirstUse('node:http') as () => typeof Http;
export const nodeHttps = onFirstUse('node:https') as () => typeof Https;
