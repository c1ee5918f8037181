import { crc32c } from '../../wire/records/index.ts';

/** The CRC-32C of a text, encoded as 32 blanks: a tab for 1, a space for 0. */
const CHECKSUM = /([ \t]{32})(\n?)$/;

/**
 * Appends a checksum to the last line of a text, encoded in blanks. Kafka's text formats have no checksum, and its readers ignore
 * trailing blanks. Without a checksum, a corrupt digit would be read as another offset or epoch.
 */
export function withChecksum(text: string): string {
  const [end] = /\n?$/.exec(text) as unknown as [string];
  const body = text.slice(0, text.length - end.length);
  return body + blanks(body) + end;
}

/** Returns the text without its checksum, if it has one; undefined if the checksum does not match. */
export function withoutChecksum(text: string): string | undefined {
  const match = CHECKSUM.exec(text);
  // Eight blanks in a row are the remainder of a damaged checksum.
  if (match === null) return /[ \t]{8}/.test(text.slice(-40)) ? undefined : text;
  const body = text.slice(0, match.index);
  return blanks(body) === match[1] ? body + match[2] : undefined;
}

function blanks(text: string): string {
  const crc = crc32c(Buffer.from(text));
  let bits = '';
  for (let bit = 31; bit >= 0; bit--) bits += (crc >>> bit) & 1 ? '\t' : ' ';
  return bits;
}
