import { assert, atOnce, resultInSlices, type Work } from '../../../base/index.ts';
import { UnsupportedCompressionError } from '../errors.ts';
import { bytesOf, decompressBlocks, decompressInSlices, type Block } from './block-decoder.ts';
import type { Codec } from './codec.ts';
import { nodeModules, type ModuleLoader } from './module-loader.ts';
import { readSnappyBlock } from './snappy-block.ts';
import { isXerial, writingXerial, xerialBlocks } from './xerial.ts';

/** The used part of the optional package snappy. */
interface Snappy {
  compressSync(data: Buffer): Buffer;
}

/** The used part of hysnappy. */
interface Hysnappy {
  snappyCompressor(): (data: Uint8Array) => Uint8Array;
}

type CompressBlock = (data: Buffer) => Uint8Array;

/**
 * Snappy in xerial framing, compressed by native code if the package snappy is installed. Also reads single blocks without
 * framing. Decompression always uses WebAssembly, because returning a buffer from native code takes longer than decompressing
 * it.
 */
export function snappyCodec(modules: ModuleLoader = nodeModules): Codec {
  /** undefined before the first use; null if the native package is missing and hysnappy is not loaded yet. */
  let compressBlock: CompressBlock | null | undefined;
  const loaded = (): CompressBlock | null => {
    if (compressBlock === undefined) {
      const native = modules.require('snappy') as Snappy | null;
      compressBlock = native === null ? null : (data) => native.compressSync(data);
    }
    return compressBlock;
  };
  const compressing = (data: Buffer): Work<Buffer> => {
    const compress = loaded();
    assert(compress !== null, "await prepare('snappy') before using snappy");
    return writingXerial(data, compress);
  };
  return {
    isReady: () => loaded() !== null,
    prepare: async () => {
      if (loaded() !== null) return;
      const wasm = (await modules.import('hysnappy')) as Hysnappy | null;
      if (wasm === null) throw new UnsupportedCompressionError('snappy', 'neither snappy nor hysnappy is installed');
      compressBlock = wasm.snappyCompressor();
    },
    compress: (data) => atOnce(compressing(data)),
    compressLarge: async (data, _level, clock) => resultInSlices(clock, compressing(data)),
    reusesMemory: true,
    decompress: (data, maxBytes) => decompressBlocks('snappy', data, snappyBlocks(data), maxBytes),
    estimatedBytes: (data) => bytesOf(snappyBlocks(data)),
    decompressLarge: (data, maxBytes, clock) => decompressInSlices('snappy', data, snappyBlocks(data), maxBytes, clock),
  };
}

function snappyBlocks(data: Buffer): Block[] {
  const parts = isXerial(data) ? xerialBlocks(data) : [{ from: 0, end: data.length }];
  return parts.map(({ from, end }) => {
    const { bytes, elementsAt } = readSnappyBlock(data, from, end);
    return { from: elementsAt, end, isCompressed: true, isDependent: false, maxContentBytes: bytes };
  });
}
