/** Reads ASN.1 in DER, and in BER as some programs write it in PKCS #12 files. */

/** Tags of universal types. */
export const DerTag = {
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  objectId: 0x06,
  utf8String: 0x0c,
  printableString: 0x13,
  ia5String: 0x16,
  sequence: 0x30,
  set: 0x31,
} as const;

/** The bytes are not valid ASN.1, or do not have the expected structure. */
export class DerError extends Error {
  override name = 'DerError';
}

/** Limit of nested values, which no certificate or key store reaches. */
const MAX_DEPTH = 32;

/** One value with its tag. */
export class DerValue {
  readonly tag: number;
  readonly body: Buffer;
  /** The value with its tag and length. */
  readonly whole: Buffer;
  readonly #depth: number;

  private constructor(tag: number, body: Buffer, whole: Buffer, depth: number) {
    this.tag = tag;
    this.body = body;
    this.whole = whole;
    this.#depth = depth;
  }

  /** Reads the first value. Throws DerError. */
  static read(bytes: Buffer, depth = 0): DerValue {
    if (bytes.length < 2 || depth > MAX_DEPTH) throw new DerError('truncated or nested too deeply');
    const tag = bytes[0] as number;
    const first = bytes[1] as number;
    if ((tag & 0x1f) === 0x1f) throw new DerError('tags of several bytes are not supported');
    if (first === 0x80) {
      const end = endOfIndefinite(bytes, depth);
      return new DerValue(tag, bytes.subarray(2, end), bytes.subarray(0, end + 2), depth);
    }
    const sizeBytes = first < 0x80 ? 0 : first & 0x7f;
    if (sizeBytes > 4 || bytes.length < 2 + sizeBytes) throw new DerError('invalid length');
    const length = sizeBytes === 0 ? first : bytes.readUIntBE(2, sizeBytes);
    const start = 2 + sizeBytes;
    if (bytes.length < start + length) throw new DerError('truncated');
    return new DerValue(tag, bytes.subarray(start, start + length), bytes.subarray(0, start + length), depth);
  }

  /** The values inside a constructed value. */
  children(): DerValue[] {
    const children: DerValue[] = [];
    for (let at = 0; at < this.body.length;) {
      const child = DerValue.read(this.body.subarray(at), this.#depth + 1);
      children.push(child);
      at += child.whole.length;
    }
    return children;
  }

  /** The child at this position. Throws DerError if there is none, or if it has another tag. */
  child(index: number, tag?: number): DerValue {
    const child = this.children()[index];
    if (child === undefined || (tag !== undefined && child.tag !== tag))
      throw new DerError(`no element ${index} with tag ${tag ?? 'any'}`);
    return child;
  }

  /** An object identifier in dotted form. */
  objectId(): string {
    const numbers: number[] = [];
    let number = 0;
    for (const byte of this.body) {
      number = number * 128 + (byte & 0x7f);
      if (byte < 0x80) {
        numbers.push(number);
        number = 0;
      }
    }
    const first = numbers.shift() ?? 0;
    const root = Math.min(Math.floor(first / 40), 2);
    return [root, first - 40 * root, ...numbers].join('.');
  }

  /** A small integer. */
  integer(): number {
    if (this.tag !== DerTag.integer || this.body.length > 5) throw new DerError('not a small integer');
    return this.body.length === 0 ? 0 : this.body.readUIntBE(0, this.body.length);
  }

  /** The content of an octet string, which BER allows to be divided. */
  octets(): Buffer {
    return (this.tag & 0x20) === 0 ? this.body : Buffer.concat(this.children().map((part) => part.octets()));
  }
}

/** The position of the two zero bytes that end a value of indefinite length. */
function endOfIndefinite(bytes: Buffer, depth: number): number {
  let at = 2;
  while (bytes[at] !== 0 || bytes[at + 1] !== 0) at += DerValue.read(bytes.subarray(at), depth + 1).whole.length;
  return at;
}
