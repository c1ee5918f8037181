/**
 * The least work with which Node serves the same clients: it reads a request into one reused buffer, computes the checksum of each batch,
 * and appends the batch to a file. A fetch copies from that file to the socket. It checks no record, and has no limits, no recovery and
 * no handling of errors.
 *
 *   node bench/lean/floor.ts PORT FOLDER
 */
import { closeSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { countBefore } from '../../src/base/index.ts';
import { receiveInto } from '../../src/server/connections/receiving.ts';
import * as wire from '../../src/wire/index.ts';
import * as api from '../../src/wire/messages/index.ts';
import { RecordBatch } from '../../src/wire/records/index.ts';

interface Log {
  readonly path: string;
  readonly file: number;
  /** Of each batch, and of the end. */
  readonly offsets: number[];
  readonly positions: number[];
}

const [, , port, folder = ''] = process.argv;
const MAX_REQUEST_BYTES = 32 * 1024 * 1024;
const PIECE_BYTES = 256 * 1024;
const topics = new Map<string, Log[]>();
const logOf = (topic: string, partition: number): Log => topics.get(topic)?.[partition] as Log;

function append({ file, offsets, positions }: Log, records: Buffer): number {
  const batch = new RecordBatch(records);
  if (!batch.isValid()) throw new Error('the checksum is wrong');
  const baseOffset = offsets.at(-1) as number;
  batch.setBaseOffset(baseOffset);
  offsets.push(baseOffset + batch.recordCount);
  positions.push((positions.at(-1) as number) + writeSync(file, records));
  return baseOffset;
}

function recordsFrom({ file, offsets, positions }: Log, offset: number, maxBytes: number): wire.Chunk {
  const first = countBefore(offsets, (each) => each <= offset) - 1;
  let position = positions[first] as number;
  const fitting = countBefore(positions, (each) => each <= position + maxBytes);
  const end = positions[fitting - 1] as number;
  const read = (target: Buffer): number => {
    const bytes = readSync(file, target, 0, Math.min(target.length, end - position), position);
    position += bytes;
    return bytes;
  };
  if (end - position > PIECE_BYTES) return { length: end - position, read };
  const whole = Buffer.allocUnsafe(end - position);
  read(whole);
  return whole;
}

type Handler = (frame: Buffer, header: wire.RequestFrameHeader) => wire.Chunk[];
const routes = new Map<number, { request: wire.Message; maxVersion: number; handle: Handler }>();

function serve<Q extends wire.Message, P extends wire.Message>(
  { request, response }: wire.MessagePair<Q, P>,
  maxVersion: number,
  respond: (request: wire.Infer<Q>) => wire.Input<P>,
): void {
  const handle: Handler = (frame, { apiVersion, correlationId, bodyAt }) => {
    const body = respond(wire.decodeMessage(request, apiVersion, frame, bodyAt));
    return wire.encodeResponseFrame(response, apiVersion, correlationId, body);
  };
  routes.set(request.apiKey, { request, maxVersion, handle });
}

serve(api.ApiVersions, 5, () => ({
  errorCode: 0,
  apiKeys: [...routes].map(([apiKey, { maxVersion }]) => ({ apiKey, minVersion: 0, maxVersion })),
}));
serve(api.InitProducerId, 4, () => ({ errorCode: 0, producerId: 1, producerEpoch: 0 }));
serve(api.CreateTopics, 7, (request) => {
  for (const { name, numPartitions } of request.topics) {
    const paths = Array.from({ length: numPartitions }, (_, partition) => join(folder, `${name}-${partition}`));
    topics.set(
      name,
      paths.map((path) => ({ path, file: openSync(path, 'w+'), offsets: [0], positions: [0] })),
    );
  }
  return { topics: [] };
});
serve(api.DeleteTopics, 5, ({ topicNames }) => {
  for (const { path, file } of topicNames.flatMap((name) => topics.get(name) ?? [])) {
    closeSync(file);
    rmSync(path);
  }
  return { responses: [] };
});
serve(api.Metadata, 6, (request) => ({
  brokers: [{ nodeId: 1, host: '127.0.0.1', port: Number(port) }],
  topics: (request.topics ?? []).map(({ name }) => ({
    errorCode: 0,
    name,
    partitions: (topics.get(name ?? '') ?? []).map((_, partitionIndex) => ({
      errorCode: 0,
      partitionIndex,
      leaderId: 1,
      replicaNodes: [1],
      isrNodes: [1],
    })),
  })),
}));
serve(api.ListOffsets, 3, (request) => ({
  topics: request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: 0, offset: 0 })),
  })),
}));
serve(api.Produce, 9, ({ topicData }) => ({
  responses: topicData.map(({ name, partitionData }) => ({
    name,
    partitionResponses: partitionData.map(({ index, records }) => ({
      index,
      errorCode: 0,
      baseOffset: append(logOf(name, index), records as Buffer),
    })),
  })),
}));
serve(api.Fetch, 6, (request) => ({
  responses: request.topics.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition, fetchOffset, partitionMaxBytes }) => ({
      partitionIndex: partition,
      errorCode: 0,
      highWatermark: logOf(topic, partition).offsets.at(-1) as number,
      abortedTransactions: null,
      records: recordsFrom(logOf(topic, partition), fetchOffset, partitionMaxBytes),
    })),
  })),
}));

async function send(socket: Socket, chunks: readonly wire.Chunk[], piece: Buffer): Promise<void> {
  for (const chunk of chunks) {
    if (wire.isInMemory(chunk)) socket.write(chunk);
    else
      for (let bytes; (bytes = chunk.read(piece) as number) > 0;)
        await new Promise((sent) => socket.write(piece.subarray(0, bytes), sent));
  }
}

createServer({ noDelay: true, pauseOnConnect: true }, (accepted) => {
  const input = Buffer.allocUnsafeSlow(MAX_REQUEST_BYTES);
  const piece = Buffer.allocUnsafeSlow(PIECE_BYTES);
  let filled = 0;
  const frameEnd = (): number => (filled < 4 ? Infinity : 4 + input.readInt32BE(0));
  const received = (bytes: number): void => {
    filled += bytes;
    for (let end = frameEnd(); end <= filled; end = frameEnd()) {
      const frame = input.subarray(4, end);
      const header = wire.readRequestHeader(new wire.Reader(frame), (key) => routes.get(key)?.request.flexibleSince);
      void send(socket, routes.get(header.apiKey)?.handle(frame, header) ?? [], piece);
      input.copyWithin(0, end, filled);
      filled -= end;
    }
  };
  // A read ends with its frame, so that little of the next one must be moved.
  const target = (): Buffer => input.subarray(filled, filled < 4 ? 4096 : frameEnd());
  const socket = receiveInto({ target, received }, accepted);
  socket.on('error', () => socket.destroy()).resume();
}).listen(Number(port), '127.0.0.1');
