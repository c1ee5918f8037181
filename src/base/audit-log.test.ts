import { expect, test } from '@jest/globals';
import { AuditLog, type AuditEvent } from './audit-log.ts';
import { RecordingLogger } from './logger.ts';
import { SimulatedClock } from './simulated-clock.ts';

const CHANGE: AuditEvent = {
  kind: 'change',
  action: 'DeleteTopics',
  resource: 'Topic:orders',
  principal: 'User:alice',
  address: '10.0.0.7',
  result: 'ok',
};

function open() {
  const sink = new RecordingLogger();
  const clock = new SimulatedClock();
  return { audit: new AuditLog(sink, clock), clock, lines: sink.lines };
}

test('an hour of failed sign-ins takes less than 1 MiB, is counted exactly, and hides no change', () => {
  const { audit, clock, lines } = open();
  for (let attempt = 0; attempt < 36_000; attempt++) {
    audit.failedSignIn({ user: `user-${attempt}`, address: '10.0.0.9', listener: 'SASL_SSL', reason: 'wrong' });
    if (attempt % 10 === 0) clock.advance(1_000);
  }
  audit.write(CHANGE);
  expect(lines.at(-1)?.fields).toMatchObject({ resource: 'Topic:orders' });
  audit.flush();
  const leftOut = lines.reduce((sum, { fields }) => sum + Number(fields['leftOut'] ?? 0), 0);
  const logged = lines.filter(({ fields }) => fields['result'] === 'AUTHENTICATION_FAILED').length;
  expect(logged + leftOut).toBe(36_000);
  expect(audit.figures).toEqual({ failedSignIns: 36_000, leftOut });
  expect(JSON.stringify(lines).length).toBeLessThan(1024 * 1024);
});

test('the count of omitted lines names their sender', () => {
  const { audit, clock, lines } = open();
  while (audit.figures.leftOut < 3) audit.write({ ...CHANGE, kind: 'refusal' });
  clock.advance(60_000);
  expect(lines.at(-1)).toEqual({
    level: 'warn',
    message: 'audit',
    fields: { action: 'DeleteTopics', principal: 'User:alice', address: '10.0.0.7', leftOut: 3 },
  });
});

test('50,000 changes at once are all logged', () => {
  const { audit, lines } = open();
  for (let count = 0; count < 50_000; count++) audit.write(CHANGE);
  expect(lines.length).toBe(50_000);
});

test('long texts and lists are cut, with a mark', () => {
  const { audit, lines } = open();
  const long = 'x'.repeat(30_000);
  const details = Array.from({ length: 1_000 }, (_, index) => [`${index}${long}`, long] as const);
  audit.write({ ...CHANGE, resource: long, principal: long, client: long, details });
  expect(JSON.stringify(lines).length).toBeLessThan(6_000);
  expect(lines[0]?.fields).toMatchObject({ resource: expect.stringMatching(/x…$/), details: { '…': 993 } });
});
