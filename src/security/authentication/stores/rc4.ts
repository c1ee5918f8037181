/** RC4, which old key files use and OpenSSL 3 no longer offers. */
export function decryptRc4(key: Buffer, data: Buffer): Buffer {
  const state = Uint8Array.from({ length: 256 }, (_, i) => i);
  const at = (i: number): number => state[i & 0xff] as number;
  const swap = (i: number, j: number): void => {
    [state[i & 0xff], state[j]] = [at(j), at(i)];
  };
  for (let i = 0, j = 0; i < state.length; i++) {
    j = (j + at(i) + key.readUInt8(i % key.length)) & 0xff;
    swap(i, j);
  }
  const plain = Buffer.alloc(data.length);
  for (let i = 1, j = 0; i <= data.length; i++) {
    j = (j + at(i)) & 0xff;
    swap(i, j);
    plain[i - 1] = data.readUInt8(i - 1) ^ at(at(i) + at(j));
  }
  return plain;
}
