export type {
  SaslExchange,
  SaslMechanism,
  SaslMechanisms,
  SaslSettings,
  SaslStep,
  SignedIn,
  SignInRefused,
} from './sasl/exchange.ts';
export { readPasswords, readSaslSettings } from './sasl/sasl-settings.ts';
export { tokenCredentials, type StoredToken } from './sasl/token-credentials.ts';
export type { ScramCredentialSource, ScramName, ScramSecret, TokenSecret } from './sasl/scram.ts';
export { SecuritySettingsError } from './security-settings-error.ts';
export { clientOptions } from './tls/tls-client.ts';
export { AbandonedHandshake, TlsAcceptor, type Secured } from './tls/tls-acceptor.ts';
export { readClientTls, readTlsSettings, type TlsSettings } from './tls/tls-settings.ts';
export { HttpSignIn } from './http/http-sign-in.ts';
export { bearerLogin } from './outgoing/bearer-login.ts';
export { readClientLogin, readLogin } from './outgoing/login-settings.ts';
export { secureConnect } from './outgoing/secure-connect.ts';
export { replacementProblem } from './tls/replacement.ts';
export { readJaas } from './sasl/jaas.ts';
