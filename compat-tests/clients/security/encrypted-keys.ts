import { strictEqual } from 'node:assert';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { readClientTls } from '../../../src/security/authentication/index.ts';
import { diskFileSystem } from '../../../src/base/index.ts';
import type { Tally } from '../../support/tally.ts';
import { PASSWORD } from './stores.ts';

const OLD =
  'MD5-DES SHA1-DES MD5-RC2-64 SHA1-RC2-64 SHA1-RC2-40 SHA1-RC2-128 SHA1-RC4-40 SHA1-RC4-128 SHA1-2DES SHA1-3DES';
const COMMANDS = [
  ...OLD.split(' ').map((name) => `pkcs8 -topk8 -v1 PBE-${name}`),
  ...['-v2 des', '-v2 des3', '-v2 aes128', '-scrypt'].map((option) => `pkcs8 -topk8 ${option}`),
  ...['des', 'des3', 'aes128', 'aes256', 'camellia256'].map((cipher) => `pkey -traditional -${cipher}`),
];

/** @param path a PEM file with a key and its certificate */
export async function checkEncryptedKeys(tally: Tally, path: string): Promise<void> {
  const plain = readFileSync(path, 'utf8');
  const read = (key: string): string | undefined => {
    const settings = {
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': key,
      'ssl.keystore.certificate.chain': plain,
      'ssl.key.password': PASSWORD,
    };
    return readClientTls(new Map(Object.entries(settings)), diskFileSystem).key;
  };
  for (const command of COMMANDS)
    await tally.check(`Ottla reads the key of openssl ${command}`, () => {
      const args = `${command} -provider legacy -provider default -passout pass:${PASSWORD}`.split(' ');
      strictEqual(read(execFileSync('openssl', args, { input: plain, encoding: 'utf8' })), read(plain));
    });
}
