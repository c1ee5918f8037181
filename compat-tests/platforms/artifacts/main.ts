import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { install, LIMIT_MS } from '../../support/installed.ts';
import { Tally } from '../../support/tally.ts';
import { executableChecks } from './executable.ts';
import { cloneChecks } from './from-clone.ts';
import { packageChecks } from './packages.ts';
import { longSwitchChecks, switchChecks } from './switch.ts';

const { values: options } = parseArgs({
  options: { only: { type: 'string', default: '' }, long: { type: 'boolean' } },
});

const home = mkdtempSync(join(tmpdir(), 'ottla-artifacts-'));
const tally = new Tally('artifacts');
const waiting = Object.entries({
  ...(options.long === true && { ...cloneChecks, ...longSwitchChecks }),
  ...packageChecks,
  ...switchChecks,
  ...executableChecks,
}).filter(([name]) => new RegExp(options.only).test(name));

async function worker(): Promise<void> {
  for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
    const [name, check] = next;
    await tally.check(name, () => check(mkdtempSync(join(home, 'check-'))), LIMIT_MS);
  }
}

try {
  await install();
  await Promise.all([worker(), worker()]);
} catch (error) {
  tally.fail('the artifacts can be installed', error);
} finally {
  rmSync(home, { recursive: true, force: true });
}
tally.close();
