/** A config for TLS or SASL is invalid. The message names the config and contains no secret. */
export class SecuritySettingsError extends Error {
  override name = 'SecuritySettingsError';
}
