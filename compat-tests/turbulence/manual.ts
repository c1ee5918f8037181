/** Follows the steps of docs/testing/turbulence.md with the code and the rule on that page. */
import { deepStrictEqual, ok } from 'node:assert';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repository } from '../brokers.ts';
import { Program } from '../program.ts';

/** The first seed with which the page's test fails. */
const SEED = 6;

const page = readFileSync(join(repository, 'docs/testing/turbulence.md'), 'utf8');
const block = (language: string): string => page.split(`\`\`\`${language}\n`)[1]?.split('```')[0] ?? '';

/** @param isLong whether to run all seeds of the page */
export async function followManual(isLong: boolean): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-turbulence-'));
  const test = join(folder, 'orders.test.js');
  const faults = join(folder, 'faults.json');
  const run = async (code: number, ...flags: string[]): Promise<string> => {
    const args = [join(repository, 'dist/cli/main.js'), 'run', ...flags, '--', process.execPath, test];
    const env = { NODE_PATH: join(repository, 'node_modules') };
    const program = new Program('ottla run', { command: process.execPath, args, env });
    program.start();
    deepStrictEqual(await program.ended(150_000), code, `${flags.join(' ')}: ${program.lastOutput}`);
    return program.lastOutput;
  };
  try {
    writeFileSync(test, block('js'));
    writeFileSync(faults, block('json'));
    if (isLong) await run(0);
    const output = await run(1, '--turbulence', String(isLong ? 1 : SEED - 1), '--repeat', '20');
    ok(output.includes(`--turbulence ${SEED} failed`), output);
    const rules = block('console').match(/\{"api":"Produce".*\}/g) ?? ['a rule on the page'];
    for (const rule of rules) ok(output.includes(rule), `${rule} is not in ${output}`);
    await run(1, '--faults', faults);
    writeFileSync(test, block('js').replace('kafka.producer()', 'kafka.producer({ idempotent: true })'));
    await run(0, '--faults', faults);
    if (isLong) await run(0, '--turbulence', '1', '--repeat', '20');
  } finally {
    rmSync(folder, { recursive: true });
  }
}
