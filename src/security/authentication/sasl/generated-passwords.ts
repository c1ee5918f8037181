/**
 * With the JAAS option `ottla_password_key`, each user without a password has one that follows from that key. So `ottla status --user`
 * can give a service its credentials while the broker runs.
 */
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import type { JaasModule } from './jaas.ts';
import { SCRAM_HASHES, type ScramName, type ScramSecret } from './scram.ts';
import { generatedPassword, PASSWORD_KEY_OPTION } from '../../../config/index.ts';

/** The fewest that Apache Kafka accepts. */
const ITERATIONS = 4096;

export function generatedPasswordOf({ options }: JaasModule, user: string): string | undefined {
  const key = options.get(PASSWORD_KEY_OPTION);
  return key ? generatedPassword(key, user) : undefined;
}

/** RFC 5802, section 3. The salt stays the same, because clients keep the salted password. */
export function generatedScramSecret(jaas: JaasModule, mechanism: ScramName, user: string): ScramSecret | undefined {
  const password = generatedPasswordOf(jaas, user);
  if (password === undefined) return undefined;
  const hash = SCRAM_HASHES[mechanism];
  const salt = createHash(hash).update(user).digest();
  const salted = pbkdf2Sync(password, salt, ITERATIONS, salt.length, hash);
  const keyed = (text: string): Buffer => createHmac(hash, salted).update(text).digest();
  return {
    salt,
    iterations: ITERATIONS,
    storedKey: createHash(hash).update(keyed('Client Key')).digest(),
    serverKey: keyed('Server Key'),
  };
}
