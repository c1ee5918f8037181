/** The address of an HTTP listener. */
export interface HttpAddress {
  /** Empty for all interfaces. */
  readonly host: string;
  /** 0 for any free port. */
  readonly port: number;
}

/** An address, with what it requires from clients. */
export interface HttpEndpoint extends HttpAddress {
  /** Whether clients connect with TLS. */
  readonly hasTls: boolean;
  /** Whether clients sign in with a user and a password. */
  readonly hasUsers: boolean;
  /** Origins whose web pages may send requests, or `*` for all. By default none. */
  readonly allowedOrigins?: readonly string[];
}

/** Reads `host:port`, `[IPv6 address]:port`, or `:port` for all interfaces; undefined for other text. */
export function parseHttpAddress(text: string): HttpAddress | undefined {
  const match = /^(?:\[([\da-fA-F:]+)\]|([^:[\]]*)):(\d{1,5})$/.exec(text);
  const port = Number(match?.[3]);
  if (match === null || port > 65_535) return undefined;
  return { host: match[1] ?? match[2] ?? '', port };
}

/** Formats an address for clients on this machine, as in a URL. */
export function formatAddress({ host, port }: HttpAddress): string {
  return `${host.includes(':') ? `[${host}]` : host || 'localhost'}:${port}`;
}

/** The URL of an endpoint for clients on this machine. */
export const formatUrl = (endpoint: Omit<HttpEndpoint, 'hasUsers'>): string =>
  `${endpoint.hasTls ? 'https' : 'http'}://${formatAddress(endpoint)}`;

export const isLoopback = (host: string): boolean =>
  host === 'localhost' || host === '::1' || /^127\.\d+\.\d+\.\d+$/.test(host);
