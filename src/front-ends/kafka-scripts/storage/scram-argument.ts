/** The value of `--add-scram` (Kafka's ScramParser). Messages never repeat it, because it contains a password. */
import type { Random } from '../../../base/index.ts';
import { saltedPasswordOf } from '../../../client/index.ts';
import { credentialRecord, ScramMechanism } from '../../../metadata/index.ts';
import type { UserScramCredentialRecord } from '../../../wire/messages/index.ts';
import { fail } from '../failures.ts';
import { nameAndValue, parseInteger, split } from '../java/text.ts';

const FIELDS = ['name', 'password', 'iterations', 'salt', 'saltedpassword'];

export function scramRecord(text: string, random: Random): UserScramCredentialRecord {
  const [, bits, list = ''] =
    /^SCRAM-SHA-(256|512)=\[(.*)\]$/s.exec(text.trim()) ??
    fail('--add-scram has the form SCRAM-SHA-256=[name=alice,password=secret], or the same with 512');
  const mechanism = bits === '256' ? 'SCRAM-SHA-256' : 'SCRAM-SHA-512';
  const fields = new Map(split(list, ',').map(parseField));
  const [name = fail('--add-scram needs a name'), password] = [fields.get('name'), fields.get('password')];
  const iterations =
    parseInteger(fields.get('iterations') ?? '4096') ?? fail('--add-scram: iterations is not a number');
  const salt = password === undefined || fields.has('salt') ? bytesIn(fields, 'salt') : random.bytes(32);
  const saltedPassword =
    password === undefined
      ? bytesIn(fields, 'saltedpassword')
      : saltedPasswordOf(mechanism, password, salt, iterations);
  const record = credentialRecord({ name, mechanism: ScramMechanism[mechanism], iterations, salt, saltedPassword });
  return 'errorCode' in record ? fail(`--add-scram: ${record.errorMessage}`) : record.value;
}

function parseField(text: string): [string, string] {
  const [name, value] = nameAndValue(text.trim());
  if (!value || !FIELDS.includes(name))
    fail(`--add-scram takes the fields ${FIELDS.join(', ')}, each with a value without commas`);
  return [name, value.replace(/^"(.*)"$/s, '$1')];
}

function bytesIn(fields: ReadonlyMap<string, string>, name: string): Buffer {
  const text = fields.get(name) ?? fail('--add-scram needs password, or else salt and saltedpassword');
  return /^[A-Za-z\d+/]{2,}={0,2}$/.test(text)
    ? Buffer.from(text, 'base64')
    : fail(`--add-scram: ${name} is not base64`);
}
