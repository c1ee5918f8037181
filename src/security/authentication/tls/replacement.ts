import { X509Certificate } from 'node:crypto';
import type { BrokerConfig } from '../../../config/index.ts';
import { subjectOf } from './distinguished-name.ts';
import type { TlsSettings } from './tls-settings.ts';

/**
 * Returns the reason if a listener cannot change to a new key store while it runs (SslFactory). The new certificate must have the
 * same subject, and at least the same hosts.
 */
export function replacementProblem(config: BrokerConfig, before: TlsSettings, after: TlsSettings): string | undefined {
  if (before.cert === after.cert) return undefined;
  if (before.cert === undefined || after.cert === undefined)
    return 'the key store of a listener cannot be added or removed';
  const [old, fresh] = [new X509Certificate(before.cert), new X509Certificate(after.cert)];
  const [oldName, newName] = [subjectOf(old), subjectOf(fresh)];
  if (!config.get('ssl.allow.dn.changes') && oldName.toLowerCase() !== newName.toLowerCase())
    return `the new certificate is for ${newName} instead of ${oldName}; ssl.allow.dn.changes would allow it`;
  const missing = hostsOf(old).filter((host) => !hostsOf(fresh).includes(host));
  if (!config.get('ssl.allow.san.changes') && missing.length > 0)
    return `the new certificate lacks ${missing.join(', ')}; ssl.allow.san.changes would allow it`;
  return undefined;
}

const hostsOf = ({ subjectAltName }: X509Certificate): string[] => subjectAltName?.split(', ') ?? [];
