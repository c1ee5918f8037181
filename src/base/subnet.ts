import { BlockList, isIP } from 'node:net';

/** Whether the host of an ACL is meant as a subnet in CIDR notation, such as `10.0.0.0/8`. */
export const isSubnet = (host: string): boolean => host.includes('/');

/** Returns a test for the addresses of a subnet; undefined if the notation is invalid (Kafka's CidrUtils). */
export function parseSubnet(text: string): ((address: string) => boolean) | undefined {
  const [, written = '', bits] = /^([^/]+)\/(\d{1,3})$/.exec(text) ?? [];
  // Kafka reads IPv4 numbers with leading zeros as decimal; Node refuses them.
  const network = written.includes(':') ? written : written.replace(/\b0{1,2}(?=\d)/g, '');
  const version = isIP(network);
  if (version === 0 || Number(bits) > (version === 4 ? 32 : 128)) return undefined;
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const addresses = new BlockList();
  addresses.addSubnet(network, Number(bits), family);
  return (address) => isIP(address) === version && addresses.check(address, family);
}
