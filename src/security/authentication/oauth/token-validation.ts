import type { BrokerConfigName, BrokerConfigValues } from '../../../config/index.ts';
import { SecuritySettingsError } from '../security-settings-error.ts';
import { readEndpoint } from './identity-provider.ts';
import type { Jwt } from './jwt.ts';
import { KeySet } from './key-set.ts';
import type { BearerToken, InvalidToken, TokenValidator } from '../sasl/oauthbearer.ts';
import type { MechanismConfig, SaslEnvironment } from '../sasl/mechanism-config.ts';

const invalid = (reason: string): InvalidToken => ({ reason: `the token ${reason}` });

const KEYS_URL = 'sasl.oauthbearer.jwks.endpoint.url';

/** As in Apache Kafka 4.4, each needs its expected value, or a config that allows any. */
const REQUIRED_CLAIMS = [
  ['audience', 'sasl.oauthbearer.expected.audience', 'sasl.oauthbearer.allow.unverified.audience'],
  ['issuer', 'sasl.oauthbearer.expected.issuer', 'sasl.oauthbearer.allow.unverified.issuer'],
] as const;

const VALIDATOR = 'sasl.oauthbearer.jwt.validator.class';
/** Apache Kafka's classes with the rules of `checkClaims`. */
const VALIDATORS = /^org\.apache\.kafka\.common\.security\.oauthbearer\.(Default|Broker)JwtValidator$/;

const SIGNATURE_PROBLEMS = {
  'no keys': `cannot be verified, because the key set cannot be read (${KEYS_URL})`,
  'unknown key': 'is signed with an unknown key, or with one that is not for signatures',
  unsupported: 'is not signed, or has an unsupported algorithm, key or header',
  invalid: 'has an invalid signature',
} as const;

const readJwt = async (text: string): Promise<Jwt | undefined> => (await import('./jwt.ts')).readJwt(text);

const numberOf = (value: unknown): number | undefined => (typeof value === 'number' && value >= 0 ? value : undefined);

/** Tokens with a signature, verified with the keys of `sasl.oauthbearer.jwks.endpoint.url` (BrokerJwtValidator). */
export function signedTokens(
  { config, listener, mechanism, jaas }: MechanismConfig,
  environment: SaslEnvironment,
): TokenValidator {
  const get = <N extends BrokerConfigName>(name: N): BrokerConfigValues[N] =>
    config.ofListener(listener, name, mechanism);
  if (!VALIDATORS.test(get(VALIDATOR)))
    throw new SecuritySettingsError(
      `${VALIDATOR} is ${get(VALIDATOR)}, a Java class that Ottla cannot run: leave it out`,
    );
  const url = get(KEYS_URL);
  if (url === null) throw new SecuritySettingsError(`${KEYS_URL} must be set, for the keys that verify tokens`);
  for (const [claim, expected, allow] of REQUIRED_CLAIMS) {
    if (!get(expected)?.length && !get(allow))
      throw new SecuritySettingsError(
        `${expected} must be set for listener ${listener}, or it takes tokens of any ${claim} that these keys sign. To allow that, set ${allow}=true`,
      );
  }
  const times = {
    refreshMs: get('sasl.oauthbearer.jwks.endpoint.refresh.ms'),
    backoffMs: get('sasl.oauthbearer.jwks.endpoint.retry.backoff.ms'),
    maxBackoffMs: get('sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms'),
  };
  const keys = new KeySet(readEndpoint(KEYS_URL, url, jaas, environment.files), times, environment);
  const rules = {
    audiences: get('sasl.oauthbearer.expected.audience'),
    issuer: get('sasl.oauthbearer.expected.issuer') || null,
    skewMs: get('sasl.oauthbearer.clock.skew.seconds') * 1000,
    userClaim: get('sasl.oauthbearer.sub.claim.name'),
    scopeClaim: get('sasl.oauthbearer.scope.claim.name'),
  };
  return async (text) => {
    const jwt = await readJwt(text);
    if (jwt === undefined) return invalid('is not a JSON Web Token');
    const verdict = await keys.verify(text);
    if (verdict !== 'valid') return invalid(SIGNATURE_PROBLEMS[verdict]);
    return checkClaims(jwt, rules, environment.clock.now());
  };
}

function checkClaims(
  { claims }: Jwt,
  rules: {
    readonly audiences: readonly string[];
    readonly issuer: string | null;
    readonly skewMs: number;
    readonly userClaim: string;
    readonly scopeClaim: string;
  },
  nowMs: number,
): BearerToken | InvalidToken {
  const { audiences, issuer, skewMs, userClaim, scopeClaim } = rules;
  const { exp, iat, nbf, aud, iss } = claims;
  const expiresAtMs = (numberOf(exp) ?? NaN) * 1000;
  if (Number.isNaN(expiresAtMs)) return invalid('has no expiration time (exp)');
  if (nowMs - skewMs >= expiresAtMs) return invalid('has expired');
  const issuedAtMs = (numberOf(iat) ?? NaN) * 1000;
  if (Number.isNaN(issuedAtMs)) return invalid('has no issue time (iat)');
  if (expiresAtMs < issuedAtMs) return invalid('expires before its issue time (iat)');
  if (nbf !== undefined && nowMs + skewMs < (numberOf(nbf) ?? Infinity) * 1000)
    return invalid('is not valid yet (nbf)');
  const intended: readonly unknown[] = aud === undefined ? [] : Array.isArray(aud) ? aud : [aud];
  if (audiences.length > 0 && !audiences.some((each) => intended.includes(each)))
    return invalid('has another audience (sasl.oauthbearer.expected.audience)');
  if (issuer !== null && iss !== issuer) return invalid('has another issuer (sasl.oauthbearer.expected.issuer)');
  const user = claims[userClaim];
  if (typeof user !== 'string' || user.trim() === '') return invalid(`has no user (${userClaim})`);
  const scope = claims[scopeClaim];
  const scopes = (Array.isArray(scope) ? scope : typeof scope === 'string' ? [scope] : []).map((each) =>
    String(each).trim(),
  );
  if (scopes.includes('') || new Set(scopes).size < scopes.length)
    return invalid(`has an empty or repeated scope (${scopeClaim})`);
  return { user: user.trim(), expiresAtMs };
}

/** The name of a setting that only the validator of signed tokens reads. The options `oauth.*` are those of Strimzi's validator. */
export const settingForSignedTokens = ({ config, listener, mechanism, jaas }: MechanismConfig): string | undefined =>
  ([KEYS_URL, 'sasl.oauthbearer.expected.issuer', 'sasl.oauthbearer.expected.audience'] as const).find(
    (name) => config.ofListener(listener, name, mechanism)?.length,
  ) ?? [...jaas.options.keys()].find((name) => /^oauth\.(jwks|introspection|valid)\./.test(name));

/** Tokens without a signature, for development (OAuthBearerUnsecuredValidatorCallbackHandler). */
export function unsecuredTokens({ jaas }: MechanismConfig, { clock }: SaslEnvironment): TokenValidator {
  const option = (name: string): string => jaas.options.get(`unsecuredValidator${name}`)?.trim() ?? '';
  const userClaim = option('PrincipalClaimName') || 'sub';
  const scopeClaim = option('ScopeClaimName') || 'scope';
  const neededScopes = option('RequiredScope').split(/\s+/).filter(Boolean);
  const skewMs = Number(option('AllowableClockSkewMs') || 0);
  if (!Number.isInteger(skewMs) || skewMs < 0)
    throw new SecuritySettingsError('unsecuredValidatorAllowableClockSkewMs must be a whole number of milliseconds');
  return async (text) => {
    const jwt = await readJwt(text);
    if (jwt === undefined) return invalid('is not a JSON Web Token');
    const { header, claims } = jwt;
    if (header['alg'] !== 'none' || !text.endsWith('.'))
      return invalid(
        'is signed, and this listener takes only unsecured tokens: configure OAuthBearerValidatorCallbackHandler',
      );
    const user = claims[userClaim];
    if (typeof user !== 'string' || user.trim() === '') return invalid(`has no user (${userClaim})`);
    const expiresAtMs = (numberOf(claims['exp']) ?? NaN) * 1000;
    const issuedAtMs = (numberOf(claims['iat']) ?? 0) * 1000;
    if (Number.isNaN(expiresAtMs)) return invalid('has no expiration time (exp)');
    if (clock.now() - skewMs >= expiresAtMs) return invalid('has expired');
    if (issuedAtMs > clock.now() + skewMs || issuedAtMs >= expiresAtMs)
      return invalid('has an invalid issue time (iat)');
    const scope = claims[scopeClaim];
    // A string is a single scope, even if it contains spaces.
    const scopes: readonly unknown[] = typeof scope === 'string' ? [scope.trim()] : Array.isArray(scope) ? scope : [];
    if (!neededScopes.every((each) => scopes.includes(each)))
      return { ...invalid('lacks a scope'), missingScope: `[${neededScopes.join(', ')}]` };
    return { user, expiresAtMs };
  };
}
