import type { LookupAddress, LookupOptions } from 'node:dns';
import { lookup } from 'node:dns/promises';
import type { LookupFunction } from 'node:net';
import { systemClock, within, type Clock } from '../../base/index.ts';

/** A connection waits this long for the name servers before it uses their previous answer, ms. */
const PATIENCE_MS = 200;

export type Resolve = (host: string, options: LookupOptions) => Promise<LookupAddress[]>;

interface Name {
  known?: LookupAddress[] | undefined;
  pending?: Promise<LookupAddress[]> | undefined;
}

/**
 * A `lookup` for sockets that works with slow name servers. With one silent server, each lookup takes 5 s (glibc), which
 * is longer than the timeouts of requests between nodes, and occupies a thread that disk operations need. So
 * connections share one lookup for each name, and an answer that comes too late serves the next attempt.
 */
export function sharedLookup(resolve: Resolve, clock: Clock): LookupFunction {
  const names = new Map<string, Name>();
  const refresh = async (name: Name, host: string, options: LookupOptions): Promise<LookupAddress[]> => {
    try {
      return (name.known = await resolve(host, options));
    } catch (error) {
      // EAI_AGAIN: no name server has answered. Other errors say that the name is gone.
      if ((error as NodeJS.ErrnoException).code !== 'EAI_AGAIN') name.known = undefined;
      if (name.known === undefined) throw error;
      return name.known;
    } finally {
      name.pending = undefined;
    }
  };
  const addressesOf = (host: string, options: LookupOptions): Promise<LookupAddress[]> => {
    const name = names.get(host) ?? {};
    names.set(host, name);
    const fresh = (name.pending ??= refresh(name, host, options));
    const { known } = name;
    if (known === undefined) return fresh;
    return within(clock, PATIENCE_MS, fresh, known);
  };
  return (host, options, callback) =>
    void addressesOf(host, options).then(
      (all) => (options.all === true ? callback(null, all) : callback(null, all[0]?.address ?? '', all[0]?.family)),
      (error: NodeJS.ErrnoException) => callback(error, []),
    );
}

/** The `lookup` of all connections to other nodes. */
export const lookUpName: LookupFunction = sharedLookup(
  (host, options) => lookup(host, { ...options, all: true }),
  systemClock,
);
