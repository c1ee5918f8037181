export { ClientRates } from './client-rates.ts';
export { ConnectionRates, type ConnectionRateLimits } from './connection-rates.ts';
export { Hosts } from './hosts.ts';
export { isAuthorizerConfig, readAuthorizerSettings, STANDARD_AUTHORIZER } from './authorizer-configs.ts';
export {
  Authorizer,
  constantName,
  hostInAcls,
  type AuthorizableClient,
  type AuthorizerSettings,
  type AuthorizationResult,
} from './authorizer.ts';
