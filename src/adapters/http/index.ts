export { parseOrigin } from './browser-guard.ts';
export { formatAddress, formatUrl, type HttpAddress, type HttpEndpoint } from './http-address.ts';
export { HttpListener, useLightHttpClasses, type HttpListenerOptions, type RequestHandler } from './http-listener.ts';
export { httpSender, plainHttpSender, type HttpRequest, type SendHttpRequest } from './http-request.ts';
export { sendsPlainPasswords, UNAUTHORIZED, type HttpClient, type HttpSecurity } from './http-security.ts';
export { readHttpSettings, withPort, type HttpSettings } from './http-settings.ts';
export type { PlainRequest, PlainResponse } from './plain-response.ts';
export { readBody } from './request-body.ts';
export { answersHttp } from './probe.ts';
