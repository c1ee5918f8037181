/**
 * Sends malformed frames to the broker over many connections. Prints as JSON how many frames got a response, made the broker close the
 * connection, or got no response in time. Arguments: port, number of frames, seed.
 */
import { connect, type Socket } from 'node:net';
import { WireClient } from '../../../test/support/wire-client.ts';
import { ApiVersions } from '../../../src/wire/messages/index.ts';
import { malformedFrames, type Malformed } from './malformed.ts';

const [port = 0, frames = 0, seed = 0] = process.argv.slice(2).map(Number);
const connectionCount = 48;
/** Concurrent requests on each connection. */
const maxInFlight = 8;
/**
 * Time limit for a response. Incomplete frames get no response, and some requests wait for data. A much lower limit would end
 * before most responses arrive on a busy machine.
 */
const responseTimeoutMs = 500;

/** Uses many loopback addresses, because one address has too few ports for the connections of a minute. */
const sourceAddress = (i: number): string => `127.0.${1 + (Math.floor(i / 250) % 100)}.${1 + (i % 250)}`;

const client = await WireClient.connect(port);
const { apiKeys } = await client.request(ApiVersions, 0, {});
client.close();
const supportedApis = new Set(apiKeys.map(({ apiKey }) => apiKey));
const generated = malformedFrames(seed, (apiKey) => supportedApis.has(apiKey));
/** Frames that were sent after a frame that closed the connection. They are sent again on another connection. */
const toSendAgain: Malformed[] = [];
const outcomes = { answered: 0, closed: 0, unanswered: 0 };
const apiVersions = new Set<string>();
const changes = new Set<string>();
let generatedCount = 0;
let connections = 0;

function next(): Malformed | undefined {
  const unsent = toSendAgain.pop();
  if (unsent !== undefined) return unsent;
  if (generatedCount >= frames) return undefined;
  generatedCount++;
  const frame = generated.next().value;
  apiVersions.add(frame.api);
  changes.add(frame.change);
  return frame;
}

/**
 * Runs one connection until the broker closes it, a response takes too long, or all frames are sent. Resolves to whether frames remain.
 */
function runConnection(): Promise<boolean> {
  return new Promise((done) => {
    const inFlight: Malformed[] = [];
    let received: Buffer = Buffer.alloc(0);
    let hasEnded = false;
    let hasMoreFrames = true;
    const socket: Socket = connect({ port, host: '127.0.0.1', localAddress: sourceAddress(connections++) });
    const end = (outcome: 'closed' | 'unanswered' | undefined): void => {
      if (hasEnded) return;
      hasEnded = true;
      clearTimeout(timer);
      const first = inFlight.shift();
      if (first !== undefined && outcome !== undefined) outcomes[outcome]++;
      toSendAgain.push(...inFlight.reverse());
      socket.resetAndDestroy();
      done(hasMoreFrames || toSendAgain.length > 0);
    };
    let timer = setTimeout(() => end('unanswered'), 5000);
    const fill = (): void => {
      const batch: Buffer[] = [];
      while (inFlight.length < maxInFlight) {
        const frame = next();
        if (frame === undefined) {
          hasMoreFrames = false;
          break;
        }
        inFlight.push(frame);
        batch.push(frame.bytes);
      }
      if (inFlight.length === 0) return end(undefined);
      if (batch.length > 0) socket.write(Buffer.concat(batch));
      clearTimeout(timer);
      timer = setTimeout(() => end('unanswered'), responseTimeoutMs);
    };
    socket.on('connect', fill);
    socket.on('data', (chunk: Buffer) => {
      received = received.length === 0 ? chunk : Buffer.concat([received, chunk]);
      let answered = 0;
      while (received.length >= 4 && received.length >= 4 + received.readInt32BE(0)) {
        received = received.subarray(4 + received.readInt32BE(0));
        inFlight.shift();
        outcomes.answered++;
        answered++;
      }
      if (answered > 0 && !hasEnded) fill();
    });
    socket.on('error', () => end('closed'));
    socket.on('close', () => end('closed'));
  });
}

const startedMs = Date.now();
const progress = setInterval(() => console.error(`${generatedCount} frames, ${connections} connections`), 30_000);
await Promise.all(
  Array.from({ length: connectionCount }, async () => {
    while (await runConnection());
  }),
);
clearInterval(progress);
console.log(
  JSON.stringify({
    frames: generatedCount,
    ...outcomes,
    connections,
    'API versions': apiVersions.size,
    changes: changes.size,
    cpuSeconds: Math.round(process.cpuUsage().user / 1e6),
    seconds: Math.round((Date.now() - startedMs) / 1000),
  }),
);
process.exit();
