/** The HTTP proxy, with the API of Confluent's REST Proxy. Its server is loaded for the first connection. */
export { openProxy, type OpenProxy, type ProxyOptions } from './open-proxy.ts';
