import { expect, test } from '@jest/globals';
import { LogLevels, type LoggerLevel } from './log-levels.ts';
import { RecordingLogger } from './logger.ts';
import { SimulatedClock } from './simulated-clock.ts';

function log(level: LoggerLevel = 'INFO') {
  const [sink, clock] = [new RecordingLogger(), new SimulatedClock()];
  return { lines: sink.lines, clock, logger: new LogLevels(sink, [], level, clock).logger('root') };
}

test('a line is logged five times in a minute, and then once with the number of the others', () => {
  const { lines, clock, logger } = log();
  for (let i = 0; i < 1_000; i++) logger.warn('no leader', { topic: 'orders' });
  logger.warn('no leader', { topic: 'payments' });
  clock.advance(60_000);
  logger.warn('no leader', { topic: 'orders' });
  expect(lines.slice(5).map(({ fields }) => fields)).toEqual([
    { topic: 'payments' },
    { topic: 'orders', similarLines: 995 },
    { topic: 'orders' },
  ]);
});

test.each([
  ['at their end', (name: string) => `a request has failed: ${name}`, 200],
  ['at their start', (name: string) => `${name} has failed`, 700],
])('lines that differ %s are limited too, and hide no error', (_, message, count) => {
  const { lines, logger } = log();
  for (let i = 0; i < 10_000; i++) logger.info(message(String.fromCodePoint(0x4e00 + i)));
  logger.error('the disk has failed');
  expect(lines.slice(count)).toMatchObject([{ level: 'error' }]);
});

test('at the level DEBUG no line is left out', () => {
  const { lines, logger } = log('DEBUG');
  for (let i = 0; i < 1_000; i++) logger.warn('no leader');
  expect(lines).toHaveLength(1_000);
});
