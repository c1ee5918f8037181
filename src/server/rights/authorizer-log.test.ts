import { expect, test } from '@jest/globals';
import { RecordingLogger, SimulatedClock } from '../../base/index.ts';
import { AuthorizerLog } from './authorizer-log.ts';

test('the names that a client chooses cannot start a line of the log', () => {
  const logger = new RecordingLogger();
  const log = new AuthorizerLog({ logger, clock: new SimulatedClock(), logsAllowed: () => false });
  const client = { principal: { type: 'User', name: 'jö\nrg' }, clientAddress: '10.0.0.1' };
  log.log(
    { isAllowed: false, rule: 'DefaultDeny' },
    { client, operation: 'READ', resource: 'Group:LITERAL:a\x1b[2J', api: 'JoinGroup' },
  );
  expect(logger.lines[0]?.message).toMatch(/User:jö\\nrg .*:a\\u001b\[2J /);
});
