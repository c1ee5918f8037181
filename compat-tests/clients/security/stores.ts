import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { issueCertificate, type Identity } from '../../../src/security/authentication/certificates/index.ts';
import { systemClock, systemRandom } from '../../../src/base/index.ts';

const dependencies = { clock: systemClock, random: systemRandom };

export const PASSWORD = 'password-of-the-stores';

/** Creates keys and certificates, and stores in all formats with keytool and OpenSSL. */
export function makeStores() {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-security-'));
  const authority = issueCertificate({ commonName: 'Compat CA', days: 2 }, undefined, dependencies);
  const untrustedAuthority = issueCertificate({ commonName: 'Compat CA', days: 2 }, undefined, dependencies);
  const hosts = ['localhost', '127.0.0.1'];
  const file = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const pem = (name: string, { keyPem, certificatePem }: Identity): string => file(name, keyPem + certificatePem);
  const ca = file('ca.pem', authority.certificatePem);
  const server = pem(
    'server.pem',
    issueCertificate({ commonName: 'localhost', hosts, days: 2 }, authority, dependencies),
  );
  const keytool = (...args: readonly string[]): Buffer =>
    execFileSync('keytool', ['-noprompt', ...args], { stdio: 'pipe' });
  const at = (name: string): string => join(folder, name);
  const pkcs12 = (name: string, ...options: readonly string[]): string => {
    const args = [
      'pkcs12',
      '-export',
      '-in',
      server,
      '-out',
      at(name),
      '-passout',
      `pass:${PASSWORD}`,
      '-name',
      'server',
    ];
    execFileSync('openssl', [...args, ...options], { stdio: 'pipe' });
    return at(name);
  };
  const p12 = pkcs12('server.p12');
  const legacyOptions = ['-keypbe', 'PBE-SHA1-3DES', '-certpbe', 'PBE-SHA1-RC2-40', '-macalg', 'sha1', '-legacy'];
  const passwords = ['-srcstorepass', PASSWORD, '-deststorepass', PASSWORD];
  const convert = (type: string, name: string): string => {
    keytool('-importkeystore', '-srckeystore', p12, '-destkeystore', at(name), '-deststoretype', type, ...passwords);
    return at(name);
  };
  const trustStore = (type: string, name: string): string => {
    keytool(
      '-importcert',
      '-alias',
      'ca',
      '-file',
      ca,
      '-keystore',
      at(name),
      '-storetype',
      type,
      '-storepass',
      PASSWORD,
    );
    return at(name);
  };
  return {
    folder,
    ca,
    otherCa: file('other-ca.pem', untrustedAuthority.certificatePem),
    server,
    client: pem('client.pem', issueCertificate({ commonName: 'carol', days: 2 }, authority, dependencies)),
    untrustedClient: pem(
      'untrusted-client.pem',
      issueCertificate({ commonName: 'carol', days: 2 }, untrustedAuthority, dependencies),
    ),
    keyStores: {
      'PKCS12 by OpenSSL': ['PKCS12', p12],
      'PKCS12 with RC2 and 3DES': ['PKCS12', pkcs12('legacy.p12', ...legacyOptions)],
      'PKCS12 by keytool': ['PKCS12', convert('PKCS12', 'keytool.p12')],
      'PKCS12 with type JKS': ['JKS', at('keytool.p12')],
      JKS: ['JKS', convert('JKS', 'server.jks')],
    },
    trustStores: { JKS: trustStore('JKS', 'trust.jks'), PKCS12: trustStore('PKCS12', 'trust.p12') },
  } as const;
}
