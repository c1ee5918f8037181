import { atOnce, resultInSlices } from '../../../base/index.ts';
import { bytesOf, decompressBlocks, decompressInSlices } from './block-decoder.ts';
import type { Codec } from './codec.ts';
import { compressingFrame, lz4Blocks } from './lz4-frame.ts';
import { nodeModules, type ModuleLoader } from './module-loader.ts';

/** The used part of the optional package lz4-napi. */
interface Lz4Napi {
  compressFrameSync(data: Buffer): Buffer;
  compressFrame(data: Buffer): Promise<Buffer>;
}

/**
 * LZ4 frames, compressed by native code if lz4-napi is installed. Neither implementation has compression levels: Kafka's levels
 * 1 to 17 give the same result. Decompression always uses WebAssembly, because returning a buffer from native code takes longer
 * than decompressing it.
 */
export function lz4Codec(modules: ModuleLoader = nodeModules): Codec {
  let loaded: Lz4Napi | null | undefined;
  const native = (): Lz4Napi | null => {
    if (loaded === undefined) loaded = modules.require('lz4-napi') as Lz4Napi | null;
    return loaded;
  };
  return {
    isReady: () => true,
    prepare: async () => {},
    compress: (data) => native()?.compressFrameSync(data) ?? atOnce(compressingFrame(data)),
    compressLarge: async (data, _level, clock) =>
      native()?.compressFrame(data) ?? resultInSlices(clock, compressingFrame(data)),
    reusesMemory: true,
    decompress: (data, maxBytes) => decompressBlocks('lz4', data, lz4Blocks(data), maxBytes),
    estimatedBytes: (data) => bytesOf(lz4Blocks(data)),
    decompressLarge: (data, maxBytes, clock) => decompressInSlices('lz4', data, lz4Blocks(data), maxBytes, clock),
  };
}
