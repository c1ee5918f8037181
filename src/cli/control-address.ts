import { InvalidArgumentError } from 'commander';
import { formatAddress, parseHttpAddress, type HttpAddress } from '../http/index.ts';

const LOCAL = new Set(['localhost', '127.0.0.1', '::1']);

/** Reads the address of the control API, which is for this machine only. Throws InvalidArgumentError. */
export function controlAddress(text: string): HttpAddress {
  const address = parseHttpAddress(text);
  if (address === undefined || !LOCAL.has(address.host))
    throw new InvalidArgumentError('write 127.0.0.1:PORT: the API is for this machine only.');
  return address;
}

/** The line from which tests read the address of the API. */
export const controlLine = (address: HttpAddress): string =>
  `Control API: http://${formatAddress(address)}/openapi.json\n`;
