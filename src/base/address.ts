/** Hosts and ports as text. */
export const MAX_PORT = 65_535;

/** As in Kafka, an IPv6 address before a port needs no brackets. */
const HOST_PORT =
  /^(?:\[([\w:.%-]*)\]|([^\s:@/[\]]*|[\da-f:.]*:[\da-f:.]*:[\da-f.]*(?:%[\w.-]+)?(?=:\d+$)))(?::(\d+))?$/i;

/**
 * Parses `host:port` or `[IPv6 address]:port`; undefined for other text. The host may be empty, and the port 0.
 * @param defaultPort makes the port optional
 */
export function parseAddress(text: string, defaultPort?: number): { host: string; port: number } | undefined {
  const [, bracketed, host = bracketed, digits] = HOST_PORT.exec(text) ?? [];
  // With an optional port, `::1:2` could be an address alone.
  const isAmbiguous = defaultPort !== undefined && bracketed === undefined && host?.includes(':') === true;
  const port = Number(digits ?? defaultPort);
  return host !== undefined && !isAmbiguous && port <= MAX_PORT ? { host, port } : undefined;
}

export const addressText = ({ host, port }: { readonly host: string; readonly port: number }): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** Whether a name or an IP address stands for the loopback interface. */
export const isLoopback = (host: string): boolean => /^(localhost|(::ffff:)?127(\.\d+){1,3}|::1)$/i.test(host);

/** The 4 or 16 bytes of an IP address, as of Java's InetAddress. */
export function addressBytes(address: string): Buffer {
  const text = address.replace(/%.*$/, '').replace(/^::ffff:(?=\d+\.)/i, '');
  if (!text.includes(':')) return Buffer.from(text.split('.').map(Number));
  const hexOf = (groups: string): string => groups.replace(/(\w+):?/g, (_, group: string) => group.padStart(4, '0'));
  const [head = '', tail = ''] = new URL(`http://[${text}]`).hostname.slice(1, -1).split('::').map(hexOf);
  return Buffer.from(head.padEnd(32 - tail.length, '0') + tail, 'hex');
}

/** Java's text for 4 or 16 bytes, in which `::1` is `0:0:0:0:0:0:0:1`. Undefined for another length. */
export function addressOfBytes(bytes: Buffer): string | undefined {
  if (bytes.length === 4) return bytes.join('.');
  if (bytes.length !== 16) return undefined;
  return Array.from({ length: 8 }, (_, group) => bytes.readUInt16BE(2 * group).toString(16)).join(':');
}
