import { createSecureContext, DEFAULT_CIPHERS, type SecureContextOptions, type SecureVersion } from 'node:tls';
import type { FileSystem } from '../../../base/index.ts';
import { BrokerConfig, type BrokerConfigName, type Properties } from '../../../config/index.ts';
import { loadKeyStore, loadTrustStore, storeProblem } from '../stores/load.ts';
import { toPem } from '../stores/pem.ts';
import { SecuritySettingsError } from '../security-settings-error.ts';
import { cipherSuite, isObsolete } from './cipher-suites.ts';
import { principalMapping, type PrincipalMapping } from './principal-mapping.ts';
import { TrustAnchors } from './trust.ts';

/** The settings of a TLS listener, or of TLS connections to other nodes. */
export interface TlsSettings {
  /** PEM, as Node requires it. Undefined without a key store. */
  readonly key: string | undefined;
  readonly cert: string | undefined;
  /** Undefined without a trust store: the authorities of Node apply. */
  readonly trust: TrustAnchors | undefined;
  readonly ciphers: string | undefined;
  readonly minVersion: SecureVersion;
  readonly maxVersion: SecureVersion;
  readonly clientAuth: 'none' | 'requested' | 'required';
  readonly mapping: PrincipalMapping;
  /** Whether clients compare the host name with the certificate. */
  readonly checksHostName: boolean;
  /** librdkafka's `enable.ssl.certificate.verification=false`. Only the connections of a client to brokers can have it. */
  readonly trustsAnyServer?: boolean;
  /** Why OpenSSL would refuse the key store at its usual security level. If set, that level is off. */
  readonly weakness?: string;
}

const VERSIONS = ['TLSv1.2', 'TLSv1.3'] as const;
/** Java accepts these names, but has disabled the versions (jdk.tls.disabledAlgorithms). */
const OLD_VERSIONS = ['SSLv2Hello', 'SSLv3', 'TLSv1', 'TLSv1.1'];

/** Configs that exist only for Java classes. */
const JAVA_ONLY = ['ssl.engine.factory.class', 'ssl.provider'] as const satisfies readonly BrokerConfigName[];

/** What OpenSSL refuses and Java accepts from a private authority, by the code of the error. */
const WEAKNESSES: Readonly<Record<string, string>> = {
  ERR_SSL_CA_MD_TOO_WEAK: 'a certificate is signed with SHA-1 or MD5; issue it again with SHA-256',
  ERR_SSL_EE_KEY_TOO_SMALL: 'the key is too short; issue the certificate again with an RSA key of 2048 bits',
  ERR_SSL_CA_KEY_TOO_SMALL: 'the key of the authority is too short; give it an RSA key of 2048 bits',
};

const certificatePem = (der: Buffer): string => toPem('CERTIFICATE', der);

/**
 * Reads the `ssl.*` configs of a listener and the stores that they name. Throws SecuritySettingsError.
 * @param hasSasl whether clients authenticate by SASL: client certificates are then requested only if `ssl.client.auth` is set
 *   for this listener
 * @param isForTests whether a weak key store is accepted
 */
export function readTlsSettings(
  config: BrokerConfig,
  listener: string,
  {
    files,
    hasSasl,
    isForTests = false,
  }: { readonly files: FileSystem; readonly hasSasl: boolean; readonly isForTests?: boolean },
): TlsSettings {
  const get = <N extends BrokerConfigName>(name: N) => config.ofListener(listener, name);
  for (const name of JAVA_ONLY)
    if (get(name) !== null)
      throw new SecuritySettingsError(`${name} names Java code, which Ottla cannot run: leave it out`);
  const clientAuth =
    hasSasl && config.ownOfListener(listener, 'ssl.client.auth') === undefined ? 'none' : get('ssl.client.auth');
  const mapping = principalMapping(get('ssl.principal.mapping.rules'));
  if (typeof mapping === 'string') throw new SecuritySettingsError(`ssl.principal.mapping.rules: ${mapping}`);
  const entry = reading('ssl.keystore', () => loadKeyStore(get, files));
  const trust = reading('ssl.truststore', () => {
    const trusted = loadTrustStore(get, files);
    return trusted && new TrustAnchors(trusted);
  });
  const suites = cipherSuites(get('ssl.cipher.suites'));
  const settings = {
    key: entry && toPem('PRIVATE KEY', entry.key),
    cert: entry?.chain.map(certificatePem).join(''),
    trust,
    ciphers: suites.length === 0 ? undefined : suites.join(':'),
    ...versions(get('ssl.enabled.protocols'), suites),
    clientAuth: clientAuth,
    mapping,
    checksHostName: get('ssl.endpoint.identification.algorithm') !== '',
  };
  return usable(settings, isForTests);
}

/** Reads the `ssl.*` properties of a client, which have the names and defaults of a broker's. Throws SecuritySettingsError. */
export function readClientTls(properties: Properties, files: FileSystem): TlsSettings {
  const { config, problems } = BrokerConfig.from(new Map([...properties].filter(([name]) => name.startsWith('ssl.'))));
  const problem = problems.find(({ name }) => name.startsWith('ssl.'));
  if (problem !== undefined) throw new SecuritySettingsError(problem.message);
  return readTlsSettings(config, 'client', { files, hasSasl: false });
}

export const contextOptions = ({
  key,
  cert,
  trust,
  ciphers,
  minVersion,
  maxVersion,
  weakness,
}: TlsSettings): SecureContextOptions => ({
  key,
  cert,
  ca: trust && [...trust.pem],
  ...(ciphers !== undefined && { ciphers }),
  ...(weakness !== undefined && { ciphers: `${ciphers ?? DEFAULT_CIPHERS}:@SECLEVEL=0` }),
  minVersion,
  maxVersion,
});

/** OpenSSL refuses some valid stores, such as those with a short key. */
function usable(settings: TlsSettings, takesWeak: boolean): TlsSettings {
  try {
    if (settings.key !== undefined) createSecureContext({ ...contextOptions(settings), ca: [] });
    return settings;
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    const weakness = WEAKNESSES[code];
    if (takesWeak && weakness !== undefined) return usable({ ...settings, weakness }, false);
    throw new SecuritySettingsError(`ssl.keystore: OpenSSL refuses the key or its certificate: ${weakness ?? message}`);
  }
}

/** Adds the name of the config to an error. */
function reading<T>(what: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new SecuritySettingsError(`${what}: ${storeProblem(error)}`);
  }
}

/** OpenSSL's names of the suites. Obsolete ones are left out, as Java does, unless there is no other. */
function cipherSuites(names: readonly string[]): readonly string[] {
  const suites = names.flatMap((name) => cipherSuite(name) ?? []);
  const unknown = names.find((name) => cipherSuite(name) === undefined && (suites.length === 0 || !isObsolete(name)));
  if (unknown !== undefined) throw new SecuritySettingsError(`ssl.cipher.suites: ${unknown} is not supported`);
  return suites;
}

/**
 * The range of enabled versions that have one of the suites. Without this limit, OpenSSL would add its own suites for TLS 1.3.
 */
function versions(
  enabled: readonly string[],
  suites: readonly string[],
): Pick<TlsSettings, 'minVersion' | 'maxVersion'> {
  const known = VERSIONS.filter((version) => enabled.includes(version));
  if (known.length === 0 || enabled.some((version) => ![...VERSIONS, ...OLD_VERSIONS].includes(version)))
    throw new SecuritySettingsError(
      `ssl.enabled.protocols is ${enabled.join()}: only ${VERSIONS.join(' and ')} are supported`,
    );
  const hasSuite = (version: string): boolean =>
    suites.length === 0 || suites.some((suite) => suite.startsWith('TLS_') === (version === 'TLSv1.3'));
  const offered = known.filter(hasSuite);
  const [minVersion] = offered;
  const maxVersion = offered.at(-1);
  if (minVersion === undefined || maxVersion === undefined)
    throw new SecuritySettingsError(`ssl.cipher.suites has no suite for ${known.join(' or ')} (ssl.enabled.protocols)`);
  return { minVersion, maxVersion };
}
