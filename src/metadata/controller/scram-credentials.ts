import { occurrences } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { AlterUserScramCredentialsRequest } from '../../wire/messages/index.ts';
import { METADATA_VERSION } from '../features.ts';
import { fitsRecord, MAX_TEXT_BYTES, type MetadataRecord } from '../record.ts';
import { ScramMechanism } from '../scram-credentials.ts';
import type { Answer } from './apis.ts';
import type { ControllerContext, Decision } from './context.ts';
import { refused, type Refusal } from './refusal.ts';

type Response = Answer<'alterUserScramCredentials'>;
type Deletion = AlterUserScramCredentialsRequest['deletions'][number];
type Upsertion = AlterUserScramCredentialsRequest['upsertions'][number];

/** The level of metadata.version that added the records of credentials: 3.5-IV2. */
const SCRAM_LEVEL = 11;
const MIN_ITERATIONS = 4096;
const MAX_ITERATIONS = 16_384;

const hashes: ReadonlyMap<number, string> = new Map([
  [ScramMechanism['SCRAM-SHA-256'], 'sha256'],
  [ScramMechanism['SCRAM-SHA-512'], 'sha512'],
]);

/**
 * AlterUserScramCredentials (KIP-554), one change per user, as in Kafka's ScramControlManager. The client sends the
 * salted password; only the two keys derived from it are stored (RFC 5802).
 */
export function alterUserScramCredentials(
  { image }: ControllerContext,
  { deletions, upsertions }: AlterUserScramCredentialsRequest,
): Decision<Response> {
  const isSupported = (image.features.get(METADATA_VERSION) ?? 0) >= SCRAM_LEVEL;
  const times = occurrences([...deletions, ...upsertions].map(({ name }) => name));
  const outcomes = new Map<string, Refusal | MetadataRecord>();
  const settle = (name: string, outcome: () => Refusal | MetadataRecord): void => {
    const isDuplicate = (times.get(name) ?? 0) > 1;
    const refusal = refused(
      ErrorCode.DUPLICATE_RESOURCE,
      'A user credential cannot be altered twice in the same request',
    );
    if (!isSupported)
      outcomes.set(name, refused(ErrorCode.UNSUPPORTED_VERSION, 'The current metadata.version does not support SCRAM'));
    else if (!isDuplicate) outcomes.set(name, outcome());
    // For several changes of a user, an error in the first one takes precedence.
    else if (!outcomes.has(name)) outcomes.set(name, firstProblem(outcome()) ?? refusal);
  };
  for (const deletion of deletions)
    settle(deletion.name, () => remove(deletion, image.scramCredentials.of(deletion.name).has(deletion.mechanism)));
  for (const upsertion of upsertions) settle(upsertion.name, () => credentialRecord(upsertion));

  const records: MetadataRecord[] = [];
  const results = [...outcomes].map(([user, outcome]) => {
    if ('errorCode' in outcome) return { user, ...outcome };
    records.push(outcome);
    return { user, errorCode: ErrorCode.NONE, errorMessage: null };
  });
  return { records, response: { results } };
}

const firstProblem = (outcome: Refusal | MetadataRecord): Refusal | undefined =>
  'errorCode' in outcome ? outcome : undefined;

function problemOf({ name, mechanism }: Deletion | Upsertion): Refusal | undefined {
  if (name === '') return refused(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Username must not be empty');
  if (!fitsRecord(name))
    return refused(ErrorCode.UNACCEPTABLE_CREDENTIAL, `the user name is longer than ${MAX_TEXT_BYTES} bytes`);
  if (!hashes.has(mechanism)) return refused(ErrorCode.UNSUPPORTED_SASL_MECHANISM, 'Unknown SCRAM mechanism');
  return undefined;
}

function remove(deletion: Deletion, isThere: boolean): Refusal | MetadataRecord {
  const problem = problemOf(deletion);
  if (problem !== undefined) return problem;
  const { name, mechanism } = deletion;
  if (!isThere) return refused(ErrorCode.RESOURCE_NOT_FOUND, 'Attempt to delete a user credential that does not exist');
  return { type: 'RemoveUserScramCredentialRecord', value: { name, mechanism } };
}

/** The record for a new credential, or the reason why it is not acceptable. */
export function credentialRecord(
  upsertion: Upsertion,
): Refusal | Extract<MetadataRecord, { type: 'UserScramCredentialRecord' }> {
  const problem = problemOf(upsertion);
  if (problem !== undefined) return problem;
  const { name, mechanism, iterations, salt, saltedPassword } = upsertion;
  if (iterations < MIN_ITERATIONS) return refused(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Too few iterations');
  if (iterations > MAX_ITERATIONS) return refused(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Too many iterations');
  // Java's Mac class refuses an empty key, so that Kafka returns this error without a message.
  if (saltedPassword.length === 0) return refused(ErrorCode.UNKNOWN_SERVER_ERROR, null);
  const hash = hashes.get(mechanism) as string;
  const { createHash, createHmac } = process.getBuiltinModule('node:crypto');
  const keyed = (text: string): Buffer => createHmac(hash, saltedPassword).update(text).digest();
  const storedKey = createHash(hash).update(keyed('Client Key')).digest();
  const value = { name, mechanism, salt: Buffer.from(salt), storedKey, serverKey: keyed('Server Key'), iterations };
  return { type: 'UserScramCredentialRecord', value };
}
