import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { issueCertificate, type Identity } from '../../../src/security/authentication/certificates/index.ts';
import { systemClock, systemRandom } from '../../../src/base/index.ts';
import { addressOf, BRIDGE_ADDRESS } from './network.ts';

const MACHINES = 5;

/** Paths of files in PEM. `both` has the key and the certificate, which is valid for all machines. */
export type Keys = Readonly<Record<'ca' | 'cert' | 'key' | 'both', string>>;

export function writeKeys(scratch: string): Keys {
  const folder = mkdtempSync(join(scratch, 'keys-'));
  const issue = (commonName: string, hosts: string[], issuer?: Identity): Identity =>
    issueCertificate({ commonName, hosts, days: 2 }, issuer, { clock: systemClock, random: systemRandom });
  const authority = issue('authority', []);
  const hosts = [BRIDGE_ADDRESS, ...Array.from({ length: MACHINES }, (_, at) => addressOf(at + 1))];
  const { certificatePem, keyPem } = issue('node', hosts, authority);
  const write = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  return {
    ca: write('ca.pem', authority.certificatePem),
    cert: write('cert.pem', certificatePem),
    key: write('key.pem', keyPem),
    both: write('both.pem', keyPem + certificatePem),
  };
}
