/** Configs that only Ottla has: the address of each HTTP interface, whether its clients sign in, and its allowed origins. */
import { parseAddress } from '../../base/index.ts';
import { parseOrigin } from './browser-guard.ts';
import type { HttpAddress, HttpEndpoint } from './http-address.ts';

/** Names of the configs of an HTTP interface. */
export interface HttpConfigs {
  /** `host:port`, `http://host:port` or `https://host:port`; without a host for all interfaces; empty to disable. */
  readonly listener: string;
  /** `required` or `none`. */
  readonly authentication: string;
  /** Origins separated by commas, or `*`, as in Confluent's `access.control.allow.origin`. */
  readonly allowedOrigins: string;
}

/** The configured values. Each HTTP interface has its own defaults for undefined fields. */
export interface HttpSettings
  extends HttpAddress, Partial<Pick<HttpEndpoint, 'hasTls' | 'hasUsers' | 'allowsPlainPasswords' | 'allowedOrigins'>> {}

const SCHEME = /^(https?):\/\//i;
const AUTHENTICATION: Readonly<Record<string, boolean>> = { required: true, none: false };

/**
 * Reads the configs of an HTTP interface. It is disabled if its address is missing or empty.
 * @param what name of the interface in messages such as "empty to disable metrics"
 */
export function readHttpSettings(
  names: HttpConfigs,
  given: ReadonlyMap<string, string>,
  what: string,
): {
  readonly settings: HttpSettings | undefined;
  readonly problems: { readonly name: string; readonly message: string }[];
} {
  const problems: { name: string; message: string }[] = [];
  const refuse = (name: string, text: string, wants: string): void =>
    void problems.push({ name, message: `${name} is ${text}: it must be ${wants}` });
  const text = given.get(names.listener)?.trim() ?? '';
  const scheme = SCHEME.exec(text)?.[1]?.toLowerCase();
  const address = parseAddress(text.replace(SCHEME, '').replace(/\/$/, ''));
  if (address === undefined && text !== '')
    refuse(
      names.listener,
      text,
      `host:port, :port for all interfaces, https://host:port for TLS, or empty to disable ${what}`,
    );
  const authentication = given.get(names.authentication)?.trim().toLowerCase();
  const hasUsers = authentication === undefined ? undefined : AUTHENTICATION[authentication];
  if (authentication !== undefined && hasUsers === undefined)
    refuse(names.authentication, authentication, 'required or none');
  const origins = given.get(names.allowedOrigins)?.match(/[^\s,]+/g) ?? [];
  const allowedOrigins = origins.flatMap((origin) => parseOrigin(origin) ?? []);
  if (allowedOrigins.length < origins.length)
    refuse(names.allowedOrigins, origins.join(), 'a list of origins such as http://localhost:3000, or * for all');
  return {
    settings: address && {
      ...address,
      ...(scheme !== undefined && { hasTls: scheme === 'https' }),
      ...(scheme === 'http' && { allowsPlainPasswords: true }),
      ...(hasUsers !== undefined && { hasUsers }),
      ...(allowedOrigins.length > 0 && { allowedOrigins }),
    },
    problems,
  };
}

/** The configured address with another port; `localhost` with this port if no address is configured. */
export const withPort = (text: string | undefined, port: number): string =>
  `${text?.trim() ? text.trim().replace(/:\d*\/?$/, '') : 'localhost'}:${port}`;
