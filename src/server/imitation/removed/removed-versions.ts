/**
 * Serves the versions that Kafka 4 has removed (KIP-896). A request is rewritten in the oldest current version of its API, and the
 * response is rewritten back, so that handlers, rights, quotas and the test kit know only current versions.
 */
import {
  decodeMessage,
  encodeRequestFrame,
  encodeResponseFrame,
  isInMemory,
  Reader,
  readRequestHeader,
  readResponseHeader,
  WireError,
  type Chunk,
} from '../../../wire/index.ts';
import { apis, type Api } from '../../../wire/messages/index.ts';
import type { BegunRequest } from '../../begun-request.ts';
import { ResponseDataDeletedError } from '../../connections/answer-pieces.ts';
import type { ConnectionContext } from '../../connections/connection-context.ts';
import type { Interceptor, RunRequest } from '../../interceptor.ts';
import { RefusedRequestError } from '../../pipeline.ts';
import type { Release } from '../release.ts';
import { conversions, type ConversionServices } from './conversions.ts';
import { removedMessages } from './messages.ts';

const SIZE_BYTES = 4;

export function removedVersions(release: Release, services: ConversionServices): Interceptor {
  return (frame, connection, run) => {
    const api = frame.length < 4 ? undefined : apis.get(frame.readInt16BE(0));
    const [first] = (api && release.versions.get(api.apiKey)) ?? [];
    if (api === undefined || first === undefined) return run();
    const version = frame.readInt16BE(2);
    if (version < first || version >= api.request.versions[0]) return run();
    const begun = begin(api, frame, connection, run, services).catch((error: unknown) => {
      if (!(error instanceof WireError)) throw error;
      throw new RefusedRequestError(`malformed ${api.name} version ${version}: ${error.message}`);
    });
    return {
      ready: begun.then(({ ready }) => ready).catch(() => {}),
      reply: begun.then(({ reply }) => reply),
      timing: undefined,
    };
  };
}

async function begin(
  api: Api,
  frame: Buffer,
  connection: ConnectionContext,
  run: RunRequest,
  services: ConversionServices,
): Promise<Pick<BegunRequest, 'ready' | 'reply'>> {
  const old = removedMessages(api);
  const header = readRequestHeader(new Reader(frame), () => undefined);
  const { apiVersion: version, correlationId } = header;
  const [current] = api.request.versions;
  const request = decodeMessage(old.request, version, frame, header.bodyAt);
  const changeResponse = await conversions[api.name]?.(request as never, version, services);
  const rewritten = Buffer.concat(encodeRequestFrame(api.request, current, header, request)).subarray(SIZE_BYTES);
  connection.removedVersion = version;
  const { ready, reply, closing } = run(undefined, rewritten);
  connection.removedVersion = undefined;
  const rewrite = async (chunks: readonly Chunk[]): Promise<readonly Chunk[]> => {
    connection.closeReason ??= closing;
    if (chunks.length === 0) return chunks;
    const bytes = (await joined(chunks)).subarray(SIZE_BYTES);
    const response = decodeMessage(
      api.response,
      current,
      bytes,
      readResponseHeader(bytes, api.response, current).bodyAt,
    );
    await changeResponse?.(response as never);
    return encodeResponseFrame(old.response, version, correlationId, response);
  };
  return { ready, reply: Promise.resolve(reply).then(rewrite) };
}

async function joined(chunks: readonly Chunk[]): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(chunks.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const chunk of chunks)
    for (const end = at + chunk.length; at < end;) {
      const count = isInMemory(chunk) ? chunk.copy(bytes, at) : await chunk.read(bytes.subarray(at, end));
      if (count === 0) throw new ResponseDataDeletedError(bytes.length - at);
      at += count;
    }
  return bytes;
}
