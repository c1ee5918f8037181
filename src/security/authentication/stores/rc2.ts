/** Decrypts RC2 (RFC 2268), with which older programs encrypt the certificates in PKCS #12 files. Node has no RC2. */

const BLOCK_BYTES = 8;
const SHIFTS = [1, 2, 3, 5] as const;

/** The table PITABLE of RFC 2268. */
const PI = Buffer.from(
  [
    'd978f9c419ddb5ed28e9fd794aa0d89dc67e37832b76538e624c6488448bfba2',
    '179a59f587b34f1361456d8d09817d32bd8f40eb86b77b0bf09521225c6b4e82',
    '54d66593ce60b21c7356c014a78cf1dc1275ca1f3bbee4d1423dd430a33cb626',
    '6fbf0eda4669075727f21d9bbc944303f811c7f690ef3ee706c3d52fc8661ed7',
    '08e8eade8052eef784aa72ac354d6a2a961ad2715a1549744b9fd05e0418a4ec',
    'c2e0416e0f51cbcc2491af50a1f47039997c3a8523b8b47afc02365b25559731',
    '2d5dfa98e38a92ae05df2910676cbac9d300e6cfe19ea82c6316013f58e289a9',
    '0d38341bab33ffb0bb480c5fb9b1cd2ec5f3db47e5a59c770aa62068fe7fc1ad',
  ].join(''),
  'hex',
);

function expand(key: Buffer): Uint16Array {
  const bytes = new Uint8Array(128);
  bytes.set(key);
  const pi = (index: number): number => PI[index & 0xff] as number;
  const at = (index: number): number => bytes[index] as number;
  for (let i = key.length; i < 128; i++) bytes[i] = pi(at(i - 1) + at(i - key.length));
  bytes[128 - key.length] = pi(at(128 - key.length));
  for (let i = 127 - key.length; i >= 0; i--) bytes[i] = pi(at(i + 1) ^ at(i + key.length));
  return Uint16Array.from({ length: 64 }, (_, i) => at(2 * i) | (at(2 * i + 1) << 8));
}

function decryptBlock(block: Uint16Array, keys: Uint16Array): void {
  const word = (index: number): number => block[index & 3] as number;
  let next = 63;
  const unmix = (rounds: number): void => {
    for (let round = 0; round < rounds; round++) {
      for (let i = 3; i >= 0; i--) {
        const shift = SHIFTS[i] as number;
        const rotated = (word(i) >>> shift) | (word(i) << (16 - shift));
        const other = (word(i + 3) & word(i + 2)) + (~word(i + 3) & word(i + 1));
        block[i] = rotated - (keys[next--] as number) - other;
      }
    }
  };
  const unmash = (): void => {
    for (let i = 3; i >= 0; i--) block[i] = word(i) - (keys[word(i + 3) & 63] as number);
  };
  unmix(5);
  unmash();
  unmix(6);
  unmash();
  unmix(5);
}

/** CBC mode without removing the padding. All bits of the key are effective. */
export function decryptRc2(key: Buffer, iv: Buffer, data: Buffer): Buffer {
  const keys = expand(key);
  const plain = Buffer.alloc(data.length - (data.length % BLOCK_BYTES));
  let previous = iv;
  const block = new Uint16Array(4);
  for (let at = 0; at < plain.length; at += BLOCK_BYTES) {
    for (let i = 0; i < 4; i++) block[i] = data.readUInt16LE(at + 2 * i);
    decryptBlock(block, keys);
    for (let i = 0; i < 4; i++) plain.writeUInt16LE((block[i] as number) ^ previous.readUInt16LE(2 * i), at + 2 * i);
    previous = data.subarray(at, at + BLOCK_BYTES);
  }
  return plain;
}
