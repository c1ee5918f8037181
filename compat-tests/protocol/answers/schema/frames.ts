import type { Message } from '../../../../src/wire/index.ts';
import type { Fields } from '../fit.ts';
import { layOut, size, uvarint, type Layout, type Place } from './layout.ts';

/** The bytes of an invalid request, without the frame's size field, and a description. */
export interface InvalidFrame {
  readonly label: string;
  readonly bytes: () => Buffer;
}

const noTags = Buffer.from([0]);
/** An unknown tagged field (tag 9000) with two bytes. */
const unknownTag = Buffer.concat([uvarint(9000), Buffer.from([2, 1, 2])]);

/**
 * Returns invalid frames derived from a valid request. After a wrong header or a wrong size, a broker misreads the following bytes, and
 * a random id can then parse by chance. Those frames derive from `comparable`, which has no value that a broker has generated.
 */
export function invalidFrames(
  message: Message,
  version: number,
  { value, comparable }: { readonly value: Fields; readonly comparable: Fields },
  hasWrongSizes: boolean,
): InvalidFrame[] {
  const flexible = version >= message.flexibleSince;
  const layout = layOut(message, version, value);
  const misread = layOut(message, version, comparable);
  const head = header(message, version);
  const tags = flexible ? noTags : Buffer.alloc(0);
  const good = Buffer.concat([head, tags, layout.body]);
  const cuts = new Set([
    8,
    head.length,
    ...[1, 2, 3].map((i) => quarter(head.length, good.length, i)),
    good.length - 1,
  ]);
  return [
    ...[...cuts]
      .filter((at) => at < good.length)
      .map((at) => ({ label: `cut after ${at} bytes`, bytes: () => good.subarray(0, at) })),
    { label: 'an additional byte', bytes: () => Buffer.concat([good, Buffer.from([1])]) },
    { label: 'an additional kilobyte', bytes: () => Buffer.concat([good, Buffer.alloc(1024)]) },
    { label: 'without a client id', bytes: () => Buffer.concat([header(message, version, null), tags, layout.body]) },
    {
      label: 'the header of other versions',
      bytes: () => Buffer.concat([head, flexible ? tags.subarray(1) : noTags, misread.body]),
    },
    ...(flexible
      ? [
          {
            label: 'an unknown tag in the header',
            bytes: () => Buffer.concat([head, uvarint(1), unknownTag, layout.body]),
          },
        ]
      : []),
    ...[
      ...withWrongBytes(layout, ({ kind }) => kind === 'tags'),
      ...(hasWrongSizes ? withWrongBytes(misread, ({ kind }) => kind !== 'tags') : []),
    ].map(({ label, bytes }) => ({ label, bytes: () => Buffer.concat([head, tags, bytes()]) })),
  ];
}

const quarter = (from: number, to: number, i: number): number => Math.floor(from + ((to - from) * i) / 4);

function header({ apiKey }: Message, version: number, clientId: string | null = 'made'): Buffer {
  const bytes = Buffer.alloc(10);
  bytes.writeInt16BE(apiKey, 0);
  bytes.writeInt16BE(version, 2);
  bytes.writeInt32BE(7, 4);
  bytes.writeInt16BE(clientId?.length ?? -1, 8);
  return Buffer.concat([bytes, Buffer.from(clientId ?? '')]);
}

/** Returns copies of the body with wrong bytes, for each chosen position. */
const withWrongBytes = (layout: Layout, isChosen: (place: Place) => boolean): InvalidFrame[] =>
  layout.places.filter(isChosen).flatMap((place) => wrongBytesAt(layout, place));

function wrongBytesAt({ body }: Layout, place: Place): InvalidFrame[] {
  const { path, kind, at, bytes, count, compact, nullable } = place;
  const replaceBy = (label: string, ...replacement: Buffer[]): InvalidFrame => ({
    label: `${path === '' ? 'the request' : path}: ${label}`,
    bytes: () => Buffer.concat([body.subarray(0, at), ...replacement, body.subarray(at + bytes)]),
  });
  if (kind === 'bool') return [replaceBy('a boolean of 2', Buffer.from([2]))];
  if (kind === 'tags')
    return [
      replaceBy('an unknown tag', uvarint(1), unknownTag),
      replaceBy('the same tag twice', uvarint(2), unknownTag, unknownTag),
      replaceBy('a tag longer than the frame', uvarint(1), uvarint(9), uvarint(body.length)),
      replaceBy('too many tags', uvarint(2 ** 31 - 1)),
    ];
  const largest = kind === 'string' && !compact ? 32_767 : 2 ** 31 - 2;
  return [
    replaceBy(`size ${largest}`, size(kind, compact, largest)),
    replaceBy('size too large by one', size(kind, compact, count + 1)),
    replaceBy('size -2', size(kind, compact, -2)),
    ...(nullable ? [] : [replaceBy('null', size(kind, compact, -1))]),
  ];
}
