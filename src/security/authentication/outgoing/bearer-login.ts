import { optionsAfter } from '../sasl/jaas.ts';
import { SecuritySettingsError } from '../security-settings-error.ts';
import type { Login, LoginConfig } from './login.ts';

export interface TokenSource {
  /** Returns a valid token for the broker on this host. */
  get(host: string): string | Promise<string>;
  /** Called when a broker has refused the token. */
  refused?(): void;
}

type Extensions = readonly (readonly [name: string, value: string])[];

/** The client's side of OAUTHBEARER (RFC 7628). */
export const bearerLogin = (tokens: TokenSource, extensions: Extensions = []): Login => ({
  mechanism: 'OAUTHBEARER',
  begin: async (host) => {
    const pairs = [['auth', `Bearer ${await tokens.get(host)}`], ...extensions];
    return {
      first: Buffer.from(`n,,\x01${pairs.map(([name, value]) => `${name}=${value}\x01`).join('')}\x01`),
      next: async (answer) => {
        if (answer.length === 0) return undefined;
        tokens.refused?.();
        // Acknowledges the error, after which the server ends the exchange.
        return Buffer.from('\x01');
      },
    };
  },
});

/** The SASL extensions in the JAAS options (KIP-342). Throws SecuritySettingsError. */
export function readExtensions({ jaas, jaasName }: LoginConfig): Extensions {
  const extensions = [...optionsAfter('extension_', jaas), ...optionsAfter('unsecuredLoginExtension_', jaas)];
  for (const [name, value] of extensions)
    if (name === 'auth' || !/^[A-Za-z]+$/.test(name) || !/^[ -~\t\r\n]+$/.test(value))
      throw new SecuritySettingsError(
        `${jaasName}: the extension ${name} needs a name of letters other than auth, and a value in ASCII`,
      );
  return extensions;
}
