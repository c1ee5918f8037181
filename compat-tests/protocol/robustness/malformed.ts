/** Generates malformed frames, and valid frames with unusual values, from the schemas of all APIs. */
import { SeededRandom } from '../../../src/base/index.ts';
import { arbitraryMessage, versionsOf } from '../../../src/wire/arbitrary-message-fixture.ts';
import { encodeRequestFrame, type Message } from '../../../src/wire/index.ts';
import { apis } from '../../../src/wire/messages/index.ts';

export interface Malformed {
  readonly bytes: Buffer;
  /** For example `Produce v7`. */
  readonly api: string;
  /** How the frame differs from a valid one. */
  readonly change: string;
}

/** A version of an API. */
interface ApiVersion {
  readonly name: string;
  readonly request: Message;
  readonly version: number;
  /** Valid frames to change. */
  readonly validFrames: Buffer[];
}

/** Maximum number of valid frames that are kept for each API version. */
const MAX_VALID_FRAMES = 8;
/** One in 16 frames belongs to an unsupported API. */
const UNSUPPORTED_EVERY = 16;
const HEADER_BYTES = 14;
const extremes = [-1, -2, -2147483648, 2147483647, 1_000_000, 65_536, 0x7fff, 0];
const longVarints = ['ffffffff0f', 'ffffffffff', '80808080808080808001', 'feffffff0f', '8080808008'].map((hex) =>
  Buffer.from(hex, 'hex'),
);

type Change = (frame: Buffer, random: SeededRandom) => Buffer;

/** Returns a random position after the size field, with at least `room` bytes after it. */
const randomPosition = (frame: Buffer, random: SeededRandom, room = 1): number =>
  4 + random.below(Math.max(frame.length - 4 - room + 1, 1));

/** Changes of a valid frame. Its size field is corrected afterwards. */
const changes: Readonly<Record<string, Change>> = {
  truncated: (frame, random) => frame.subarray(0, randomPosition(frame, random)),
  'changed bytes': (frame, random) => {
    for (let i = 1 + random.below(4); i > 0; i--) frame.writeUInt8(random.below(256), randomPosition(frame, random));
    return frame;
  },
  'an extreme number': (frame, random) => {
    if (frame.length >= 8) frame.writeInt32BE(random.pick(extremes), randomPosition(frame, random, 4));
    return frame;
  },
  'an extreme length in the body': (frame, random) => {
    const from = Math.min(HEADER_BYTES + 4, frame.length - 2);
    frame.writeInt16BE(random.pick([-1, -2, -32768, 32767, 300]), from + random.below(frame.length - from - 1));
    return frame;
  },
  'a varint without end': (frame, random) => {
    const position = randomPosition(frame, random);
    return Buffer.concat([frame.subarray(0, position), random.pick(longVarints), frame.subarray(position)]);
  },
  'inserted bytes': (frame, random) => {
    const position = randomPosition(frame, random);
    return Buffer.concat([frame.subarray(0, position), random.bytes(1 + random.below(40)), frame.subarray(position)]);
  },
  'removed bytes': (frame, random) => {
    const position = randomPosition(frame, random);
    return Buffer.concat([frame.subarray(0, position), frame.subarray(position + 1 + random.below(12))]);
  },
  'a repeated part': (frame, random) => {
    const position = randomPosition(frame, random);
    const part = frame.subarray(position, position + 1 + random.below(200));
    return Buffer.concat([frame.subarray(0, position), part, frame.subarray(position)]);
  },
  'another version': (frame, random) => {
    frame.writeInt16BE(random.below(20) - 2, 6);
    return frame;
  },
  'another API key': (frame, random) => {
    frame.writeInt16BE(random.below(100) - 2, 4);
    return frame;
  },
  'additional bytes at the end': (frame, random) => Buffer.concat([frame, random.bytes(1 + random.below(300))]),
};
const changeNames = Object.keys(changes);
const WRONG_SIZE = 'a wrong size';
const UNCHANGED = 'valid, with unusual values';

/**
 * Generates frames for every API and version from a seed. Frames of unsupported APIs are rarer, because the broker closes the connection when
 * it has read their header.
 */
export function* malformedFrames(seed: number, isSupported: (apiKey: number) => boolean): Generator<Malformed, never> {
  const random = new SeededRandom(seed);
  const all = [...apis.values()].map(({ name, apiKey, request }) => ({
    isSupported: isSupported(apiKey),
    versions: versionsOf(request).map((version): ApiVersion => ({ name, request, version, validFrames: [] })),
  }));
  const supported = all.flatMap((each) => (each.isSupported ? each.versions : []));
  const unsupported = all.flatMap((each) => (each.isSupported ? [] : each.versions));
  for (let turn = 0; ; turn++) {
    const rare =
      turn % UNSUPPORTED_EVERY === 0 ? unsupported[(turn / UNSUPPORTED_EVERY) % unsupported.length] : undefined;
    const apiVersion = rare ?? supported[turn % supported.length];
    if (apiVersion === undefined) throw new Error('no API is supported');
    if (apiVersion.validFrames.length < MAX_VALID_FRAMES || random.chance(10)) {
      if (apiVersion.validFrames.length >= MAX_VALID_FRAMES)
        apiVersion.validFrames.splice(random.below(MAX_VALID_FRAMES), 1);
      apiVersion.validFrames.push(validFrame(apiVersion, random));
    }
    const api = `${apiVersion.name} v${apiVersion.version}`;
    const frame = Buffer.from(random.pick(apiVersion.validFrames));
    if (random.chance(15)) {
      yield { bytes: frame, api, change: UNCHANGED };
    } else if (random.chance(4)) {
      frame.writeInt32BE(random.pick([...extremes, frame.length - 5, frame.length, 100_000_000]), 0);
      yield { bytes: frame, api, change: WRONG_SIZE };
    } else {
      const change = random.pick(changeNames);
      const changed = Buffer.from((changes[change] as Change)(frame, random));
      if (changed.length >= 4) changed.writeInt32BE(changed.length - 4, 0);
      yield { bytes: changed, api, change };
    }
  }
}

function validFrame({ request, version }: ApiVersion, random: SeededRandom): Buffer {
  const header = { correlationId: 1, clientId: 'malformed' };
  const value = arbitraryMessage(request, version, random);
  return Buffer.concat(encodeRequestFrame(request, version, header, value as never));
}
