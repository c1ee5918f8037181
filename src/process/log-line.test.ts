import { describe, expect, test } from '@jest/globals';
import { FileError } from '../base/index.ts';
import { jsonLine, textLine } from './log-line.ts';

const now = Date.UTC(2026, 11, 18, 16, 22, 12, 52);
const diskFull = new FileError('ENOSPC', 'write', '/data/orders-0/0.log', new Error('no space left'));

test('a text line shows the control characters of a client as escapes', () => {
  const fields = { user: 'a\x1b[2Jb', group: 'c\nd', details: { 'e\u202e': 'f\u2028' } };
  expect(textLine(false)('info', 'audit', fields, now).slice(0, -1)).toMatch(/^[ -~]+$/);
});

test('a text line escapes control characters in its message too', () => {
  expect(textLine(false)('info', 'failed authentication of User:a\nb', {}, now)).toContain('User:a\\nb');
});

test('the text of an error cannot start a text line', () => {
  const text = textLine(false)('warn', 'failed', { error: new TypeError('a\n12:00:00 forged\x1b[2J') }, now);
  expect(text.match(/^\S/gm)).toHaveLength(1);
  expect(text).toMatch(/^[ -~\n]+$/);
});

describe('a JSON log line', () => {
  const parsed = (error: Error): unknown => JSON.parse(jsonLine('error', 'failed', { error }, now));

  test('has the same fields as in the first release', () => {
    expect(jsonLine('warn', 'a replica moves', { topic: 'orders', offset: 5n, to: undefined }, now)).toBe(
      '{"level":40,"time":"2026-12-18T16:22:12.052Z","topic":"orders","offset":5,"msg":"a replica moves"}\n',
    );
  });

  test('has a stack trace for a bug, but not for a system error', () => {
    expect(parsed(diskFull)).toMatchObject({
      error: { type: 'FileError', message: 'write /data/orders-0/0.log: ENOSPC', code: 'ENOSPC' },
    });
    expect(jsonLine('error', 'a log goes offline', { error: diskFull }, now)).not.toContain('"stack"');
    const defect = new TypeError('x is not a function');
    expect(parsed(defect)).toMatchObject({
      error: { type: 'TypeError', stack: defect.stack },
    });
  });
});

describe('a text log line', () => {
  const line = textLine(false);

  test('contains time, message and fields', () => {
    expect(line('info', 'loaded a partition', { partition: 3, reason: 'it moved', topic: undefined }, now)).toMatch(
      /^\d\d:\d\d:12 loaded a partition partition=3 reason='it moved'\n$/,
    );
  });

  test('contains advice for a full disk', () => {
    expect(line('error', 'a log goes offline', { error: diskFull }, now)).toMatch(
      /^\d\d:\d\d:12 error: a log goes offline: .*the disk is full; free some space.*\n$/,
    );
  });

  test('can have colours', () => {
    expect(textLine(true)('warn', 'careful', {}, now)).toContain('\x1b[33mwarning: \x1b[39mcareful');
  });
});
