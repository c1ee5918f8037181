/** Modules of Node that a broker does not need for its start. Loading them takes 5 % of the start and 0.8 MiB. */
import type * as Crypto from 'node:crypto';
import { createRequire } from 'node:module';
import type * as Zlib from 'node:zlib';

function onFirstUse(name: string): () => unknown {
  let loaded: unknown;
  return () => (loaded ??= createRequire(import.meta.url)(name) as unknown);
}

export const nodeCrypto = onFirstUse('node:crypto') as () => typeof Crypto;
export const nodeZlib = onFirstUse('node:zlib') as () => typeof Zlib;
