import { addressText } from '../../base/index.ts';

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
  /** Without `hasTls`: whether clients may connect with TLS all the same. */
  readonly offersTls?: boolean;
  /** Whether other machines may send passwords without TLS, because the configs ask for that. */
  readonly allowsPlainPasswords?: boolean;
  /** Origins whose web pages may send requests, or `*` for all. By default none. */
  readonly allowedOrigins?: readonly string[];
}

/** Formats an address for clients on this machine, as in a URL. */
export function formatAddress({ host, port }: HttpAddress): string {
  return addressText({ host: host || 'localhost', port });
}

/** The URL of an endpoint for clients on this machine. */
export const formatUrl = (endpoint: Omit<HttpEndpoint, 'hasUsers'>): string =>
  `${endpoint.hasTls ? 'https' : 'http'}://${formatAddress(endpoint)}`;
