import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { raceBehind } from '../../compat-tests/races.ts';

test('a suite that would pass in a second run fails, and its seed is printed', () => {
  const root = mkdtempSync(join(tmpdir(), 'ottla-ci-'));
  try {
    for (const folder of ['compat-tests/lossy', 'dist/cli', 'src']) mkdirSync(join(root, folder), { recursive: true });
    copyFileSync(new URL('../../compat-tests/run', import.meta.url), join(root, 'compat-tests/run'));
    writeFileSync(join(root, 'dist/cli/main.js'), '');
    writeFileSync(
      join(root, 'compat-tests/lossy/run'),
      `if [ -e ran ]; then echo 'lossy: 2 passed, 0 failed'; exit; fi
      touch ran; echo '   seed 7'; echo 'FAIL records: 500 lost'; echo 'lossy: 1 passed, 1 failed'; exit 1`,
    );
    const { status, stdout } = spawnSync('bash', [join(root, 'compat-tests/run')], { encoding: 'utf8' });
    expect(stdout).toMatch(/seed 7\nFAIL records: 500 lost\n.*\n1 passed, 1 failed\n$/);
    expect(status).toBe(1);
  } finally {
    rmSync(root, { recursive: true });
  }
});

test('a check runs twice only for a listed race condition', () => {
  expect(raceBehind('apache', 'produces to a given partition', 'NOT_LEADER_OR_FOLLOWER')).toMatch(/new partition/);
  expect(raceBehind('apache', 'produces to a given partition', '2 records instead of 3')).toBeUndefined();
  expect(raceBehind('ottla', 'produces to a given partition', 'NOT_LEADER_OR_FOLLOWER')).toBeUndefined();
});

test.each(['no record is lost', 'without duplicates', 'in order', 'needs the right to write'])(
  'the check "produces: %s" never runs twice',
  (check) => expect(raceBehind('apache', `produces: ${check}`, 'NOT_LEADER_OR_FOLLOWER')).toBeUndefined(),
);
