import { expect, test } from '@jest/globals';
import { atOnce, SeededRandom } from '../base/index.ts';
import { arbitraryMessage, everyMessage, versionsOf } from './arbitrary-message.check.ts';
import { encodeResponseFrame } from './frame.ts';
import { decodingMessage, encodingEntries } from './long-messages.ts';
import { MetadataResponse } from './messages/index.ts';
import { planFor } from './plan.ts';
import type { Input, Message } from './schema.ts';
import { decodeMessage, encodeMessage } from './whole-message.ts';
import { WireError } from './wire-error.ts';

const responses = everyMessage.filter(({ name }) => name.endsWith('Response'));
const cases = responses.flatMap((message) => versionsOf(message).map((version) => ({ message, version })));
const frame = (...parameters: Parameters<typeof encodeResponseFrame>): string =>
  Buffer.concat(encodeResponseFrame(...parameters) as Buffer[]).toString('hex');

function orRefusal(decode: () => unknown): unknown {
  try {
    return decode();
  } catch (error) {
    if (error instanceof WireError) return 'refused';
    throw error;
  }
}

test('encoding in steps gives the same frame for each response and version', () => {
  const random = new SeededRandom(1);
  for (const { message, version } of cases) {
    const value = arbitraryMessage(message, version, random);
    for (const { name, element } of planFor(message, version).wire) {
      if (element?.struct === undefined || value[name] === null) continue;
      const encoder = atOnce(encodingEntries(message, version, name, value[name] as Input<Message>[]));
      expect(frame(message, version, 7, { ...value, [name]: [] }, encoder)).toBe(frame(message, version, 7, value));
    }
  }
});

test('decoding in steps gives the same value or refusal, also for cut and changed bytes', () => {
  const random = new SeededRandom(2);
  for (const { message, version } of cases) {
    const whole = encodeMessage(message, version, arbitraryMessage(message, version, random));
    const changed = Array.from({ length: 5 }, () => {
      const bytes = Buffer.from(whole);
      bytes[random.below(bytes.length)] = random.below(256);
      return bytes;
    });
    for (const bytes of [whole, whole.subarray(0, random.below(whole.length)), ...changed])
      expect(orRefusal(() => atOnce(decodingMessage(message, version, bytes, 0)))).toEqual(
        orRefusal(() => decodeMessage(message, version, bytes)),
      );
  }
});

test('a long message takes many steps', () => {
  const topics = Array.from({ length: 5_000 }, (_, index) => ({
    errorCode: 0,
    name: `${index}`.padEnd(200, 'x'),
    partitions: [],
  }));
  const bytes = encodeMessage(MetadataResponse, 12, { brokers: [], topics });
  expect([...encodingEntries(MetadataResponse, 12, 'topics', topics)].length).toBeGreaterThan(20);
  expect([...decodingMessage(MetadataResponse, 12, bytes, 0)]).toHaveLength(topics.length);
});
