/** Recordings as files: one JSON object in each line, with the frames in base64. */
import { diskFileSystem, writeNamedFile } from '../../base/index.ts';
import type { RecordedRequest } from '../api/index.ts';
import { decoded, withoutSecrets, type RecordedFrames } from './recorder.ts';

export const saveRecording = (path: string, frames: readonly RecordedFrames[]): void =>
  writeNamedFile(path, recordingText(frames), { isPrivate: true });

export function recordingText(frames: readonly RecordedFrames[]): string {
  const lines = frames
    .map(withoutSecrets)
    .map(({ request, answer, ...facts }) =>
      JSON.stringify({ ...facts, request: request.toString('base64'), answer: answer?.toString('base64') }),
    );
  return `${lines.join('\n')}\n`;
}

export function readRecording(path: string): RecordedFrames[] {
  const lines = diskFileSystem.readFile(path).toString().split('\n');
  return lines.flatMap((line, i) => {
    if (line === '') return [];
    try {
      const { request, answer, ...facts } = JSON.parse(line) as Omit<RecordedFrames, 'request' | 'answer'> & {
        readonly request: string;
        readonly answer?: string;
      };
      const frames = {
        request: Buffer.from(request, 'base64'),
        answer: answer === undefined ? undefined : Buffer.from(answer, 'base64'),
      };
      return [{ ...facts, ...frames }];
    } catch (error) {
      throw new Error(`${path}, line ${i + 1} is no recorded request`, { cause: error });
    }
  });
}

/** The last requests, without the empty fetches and plain heartbeats that their connection has repeated later. */
export function withoutRepetitions(frames: readonly RecordedFrames[], count: number): RecordedFrames[] {
  const kept: RecordedFrames[] = [];
  const repeated = new Set<string>();
  for (const each of frames.toReversed()) {
    if (kept.length >= count) break;
    const request = decoded(each);
    const key = request && isIdle(request) ? `${request.nodeId} ${request.connection} ${request.api}` : undefined;
    if (key === undefined || !repeated.has(key)) kept.push(each);
    if (key !== undefined) repeated.add(key);
  }
  return kept.reverse();
}

function isIdle({ api, answer }: RecordedRequest): boolean {
  if (answer === undefined || !/^Fetch$|Heartbeat$/.test(api)) return false;
  return !/"errorCode":(?!0\b)|"assignment":\{|"records":(?!null|"")/.test(JSON.stringify(answer));
}

/** One line for a request and one for its answer. */
export function transcript(frames: readonly RecordedFrames[]): string {
  return frames
    .flatMap((each) => decoded(each) ?? [])
    .map(describe)
    .join('\n');
}

function describe({ at, nodeId, connection, clientId, api, version, request, answer, took }: RecordedRequest): string {
  const outcome = answer === undefined ? 'no answer recorded' : JSON.stringify(answer);
  const time = took === undefined ? '' : ` after ${Math.round(took)} ms`;
  const where = nodeId === undefined ? '' : ` broker ${nodeId}`;
  return `${at}${where} #${connection} ${clientId ?? ''} → ${api} v${version} ${JSON.stringify(request)}\n  ←${time} ${outcome}`;
}
