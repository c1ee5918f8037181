/**
 * Decompresses small zstd frames with one context. `zstdDecompressSync` creates a context for each call, whose memory also causes
 * full garbage collections: a batch of 16 KiB takes 1.6 to 1.8 times as long there.
 */
import type { ZstdDecompress } from 'node:zlib';
import { zlib } from './gzip.ts';

const MAX_BYTES = 1024 * 1024;

/** The undocumented part of a stream that decompresses at once. */
interface Internals {
  readonly _handle?: {
    writeSync?(flush: 0, input: Buffer, at: 0, inputBytes: number, output: Buffer, to: 0, outputBytes: number): void;
  };
  /** The unused bytes of the output and of the input, after a write. */
  readonly _writeState?: Uint32Array;
}

let stream: (ZstdDecompress & Internals) | undefined;
let output: Buffer | undefined;

/**
 * The next call overwrites the result. Undefined if the frame is large or invalid, if it exceeds `room`, or if this runtime has other internals.
 * @param frame one complete frame
 */
export function decompressInSharedContext(frame: Buffer, room: number): Buffer | undefined {
  if (room > MAX_BYTES) return undefined;
  stream ??= zlib()
    .createZstdDecompress()
    .on('error', () => {});
  const { _handle: handle, _writeState: state } = stream;
  if (handle?.writeSync === undefined || state === undefined) return undefined;
  // The further byte shows that the content has ended.
  output ??= Buffer.allocUnsafeSlow(MAX_BYTES + 1);
  handle.writeSync(0, frame, 0, frame.length, output, 0, room + 1);
  const [unusedOutput = 0, unusedInput] = [state[0], state[1]];
  if (!stream.destroyed && unusedInput === 0 && unusedOutput > 0) return output.subarray(0, room + 1 - unusedOutput);
  // The context has stopped inside the frame.
  stream.destroy();
  stream = undefined;
  return undefined;
}
