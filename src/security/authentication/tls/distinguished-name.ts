import type { X509Certificate } from 'node:crypto';
import { DerTag, DerValue } from '../stores/der.ts';

/** The attribute types that RFC 2253 gives a short name. */
const SHORT_NAMES: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
};

const TEXT_TAGS: ReadonlySet<number> = new Set([
  DerTag.printableString,
  DerTag.ia5String,
  DerTag.utf8String,
  0x14,
  0x1b,
]);

/**
 * The subject of a certificate in the format of Java (X500Principal.getName, RFC 2253): the last part comes first, and attributes
 * without a short name are an object identifier and hexadecimal bytes.
 */
export function subjectOf(certificate: X509Certificate): string {
  const fields = DerValue.read(certificate.raw).child(0).children();
  // The version is optional, and the only field with this tag.
  const subject = fields[fields[0]?.tag === 0xa0 ? 5 : 4];
  const parts = subject?.children() ?? [];
  return parts
    .reverse()
    .map((part) => part.children().map(attribute).join('+'))
    .join(',');
}

function attribute(pair: DerValue): string {
  const id = pair.child(0, DerTag.objectId).objectId();
  const value = pair.child(1);
  const name = SHORT_NAMES[id];
  if (name === undefined || !TEXT_TAGS.has(value.tag)) return `${name ?? id}=#${value.whole.toString('hex')}`;
  return `${name}=${escaped(value.body.toString('utf8'))}`;
}

const escaped = (text: string): string =>
  text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|[ \r]+$/g, (spaces) => spaces.replace(/./gs, '\\$&'));
