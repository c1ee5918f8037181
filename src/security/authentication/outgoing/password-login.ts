import { createHash, createHmac, pbkdf2, timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';
import type { Random } from '../../../base/index.ts';
import { SCRAM_HASHES, type ScramName } from '../sasl/scram.ts';
import { SignInError, type Login } from './login.ts';

/** Limits of the SCRAM iterations that a server may request. Fewer would make the password easier to guess (RFC 7677). */
const MIN_ITERATIONS = 4096;
const MAX_ITERATIONS = 1_000_000;
const derive = promisify(pbkdf2);

/** The client's side of an authentication by password. */
export const passwordLogin = (mechanism: 'PLAIN' | ScramName, account: Account, random: Random): Login =>
  mechanism === 'PLAIN' ? plainLogin(account) : scramLogin(mechanism, account, random);

export interface Account {
  readonly username: string;
  readonly password: string;
  /** For SCRAM: whether they are the id and the HMAC of a delegation token. */
  readonly isToken?: boolean;
}

const plainLogin = ({ username, password }: Account): Login => ({
  mechanism: 'PLAIN',
  begin: () => ({ first: Buffer.from(`\0${username}\0${password}`), next: async () => undefined }),
});

function scramLogin(mechanism: ScramName, { username, password, isToken }: Account, random: Random): Login {
  const hash = SCRAM_HASHES[mechanism];
  const keyed = (key: Buffer, text: string): Buffer => createHmac(hash, key).update(text).digest();
  return {
    mechanism,
    begin: () => {
      const clientNonce = random.bytes(24).toString('base64url');
      const bare = `n=${username.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${clientNonce}${isToken === true ? ',tokenauth=true' : ''}`;
      let serverSignature: Buffer | undefined;
      const prove = async (challenge: string): Promise<Buffer> => {
        const [, nonce = '', salt = '', iterations = ''] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(challenge) ?? [];
        if (
          !nonce.startsWith(clientNonce) ||
          nonce === clientNonce ||
          Number(iterations) < MIN_ITERATIONS ||
          Number(iterations) > MAX_ITERATIONS
        )
          throw new SignInError('the broker sent an invalid SCRAM message');
        const keyBytes = createHash(hash).digest().length;
        const salted = await derive(password, Buffer.from(salt, 'base64'), Number(iterations), keyBytes, hash);
        const withoutProof = `c=biws,r=${nonce}`;
        const signed = `${bare},${challenge},${withoutProof}`;
        const clientKey = keyed(salted, 'Client Key');
        const signature = keyed(createHash(hash).update(clientKey).digest(), signed);
        serverSignature = keyed(keyed(salted, 'Server Key'), signed);
        const proof = Buffer.from(clientKey.map((byte, i) => byte ^ (signature[i] ?? 0)));
        return Buffer.from(`${withoutProof},p=${proof.toString('base64')}`);
      };
      const next = async (answer: Buffer): Promise<Buffer | undefined> => {
        const text = answer.toString('utf8');
        if (serverSignature === undefined) return prove(text);
        const given = Buffer.from(/^v=([^,]+)/.exec(text)?.[1] ?? '', 'base64');
        if (given.length !== serverSignature.length || !timingSafeEqual(given, serverSignature))
          throw new SignInError('the broker does not know the password: it may be an impostor');
        return undefined;
      };
      return { first: Buffer.from(`n,,${bare}`), next };
    },
  };
}
