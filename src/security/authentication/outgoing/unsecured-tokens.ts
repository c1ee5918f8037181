import type { Clock } from '../../../base/index.ts';
import { optionsAfter } from '../sasl/jaas.ts';
import { SecuritySettingsError } from '../security-settings-error.ts';
import type { TokenSource } from './bearer-login.ts';
import type { LoginConfig } from './login.ts';
import { TOKEN_ENDPOINT } from './provider-tokens.ts';

const LIFETIME = 'unsecuredLoginLifetimeSeconds';

/** Tokens without a signature, for development (OAuthBearerUnsecuredLoginCallbackHandler). Throws SecuritySettingsError. */
export function unsecuredTokenSource({ jaas, jaasName }: LoginConfig, clock: Clock): TokenSource {
  const numberIn = (name: string, text: string): number => {
    if (text.trim() !== '' && Number.isFinite(Number(text))) return Number(text);
    throw new SecuritySettingsError(`${jaasName}: ${name} must be a number`);
  };
  const claims = new Map<string, unknown>(optionsAfter('unsecuredLoginStringClaim_', jaas));
  for (const [name, text] of optionsAfter('unsecuredLoginNumberClaim_', jaas))
    claims.set(name, numberIn(`the claim ${name}`, text));
  // The first character of a list is its separator.
  for (const [name, text] of optionsAfter('unsecuredLoginListClaim_', jaas))
    claims.set(name, text.length <= 1 ? [] : text.slice(1).split(text.charAt(0)));
  if (claims.has('iat') || claims.has('exp'))
    throw new SecuritySettingsError(`${jaasName} cannot set the claims iat and exp: use ${LIFETIME}`);
  const userClaim = jaas.options.get('unsecuredLoginPrincipalClaimName')?.trim() || 'sub';
  if (!claims.has(userClaim))
    throw new SecuritySettingsError(
      `OAUTHBEARER needs ${TOKEN_ENDPOINT}, or unsecuredLoginStringClaim_${userClaim}="user" in ${jaasName}`,
    );
  const lifetimeS = numberIn(LIFETIME, jaas.options.get(LIFETIME) ?? '3600');
  return {
    get: async () => {
      const { unsecuredJwt } = await import('../oauth/jwt.ts');
      const nowS = clock.now() / 1000;
      return unsecuredJwt({ ...Object.fromEntries(claims), iat: Math.floor(nowS), exp: nowS + lifetimeS });
    },
  };
}
