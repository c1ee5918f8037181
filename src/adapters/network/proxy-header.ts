/** The first four bytes in versions 1 and 2 of HAProxy's PROXY protocol. */
const STARTS: readonly string[] = ['PROX', '\r\n\r\n'];

/** The reason to close a connection that begins with these bytes; undefined unless they are a PROXY header. */
export const proxyHeaderProblem = (start: Buffer): string | undefined =>
  STARTS.includes(start.toString('latin1', 0, 4))
    ? 'the connection begins with a PROXY header, which brokers do not read: turn the PROXY protocol off in the load balancer'
    : undefined;
