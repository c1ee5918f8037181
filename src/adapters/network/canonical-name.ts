import { lookup, lookupService } from 'node:dns/promises';
import { hostname } from 'node:os';
import { within, type Clock } from '../../base/index.ts';

/** A start waits this long for the name servers, ms. */
const PATIENCE_MS = 2_000;

/**
 * The name of this machine with its domain, as Java's `getCanonicalHostName` finds it. In a StatefulSet, other pods know only that one.
 * It is the plain host name if the address has an unrelated name, such as localhost.
 */
export async function canonicalHostName(clock: Clock): Promise<string> {
  const short = hostname();
  const found = lookup(short)
    .then(({ address }) => lookupService(address, 0))
    .then(
      (name) => name.hostname,
      () => short,
    );
  const name = await within(clock, PATIENCE_MS, found, short);
  return name.toLowerCase().startsWith(`${short.toLowerCase()}.`) ? name : short;
}
