/** Runs the example with a command of docs/testing/hunt.md. */
import { deepStrictEqual, ok } from 'node:assert';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repository } from '../../support/brokers.ts';
import { Program } from '../../support/program.ts';

const page = readFileSync(join(repository, 'docs/testing/hunt.md'), 'utf8').split('## Hunt with a test')[1] ?? '';
const block = (language: string): string => page.split(`\`\`\`${language}\n`)[1]?.split('```')[0] ?? '';

export async function followManual(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-turbulence-'));
  const script = join(folder, 'orders.js');
  const faults = join(folder, 'faults.json');
  const hunt = async (code: number, ...flags: string[]): Promise<string> => {
    const args = [join(repository, 'dist/cli/main.js'), 'hunt', ...flags, '--', process.execPath, script];
    const env = { NODE_PATH: join(repository, 'node_modules') };
    const program = new Program('ottla hunt', { command: process.execPath, args, env });
    program.start();
    deepStrictEqual(await program.ended(330_000), code, `${flags.join(' ')}: ${program.lastOutput}`);
    return program.lastOutput;
  };
  try {
    writeFileSync(script, block('js'));
    const output = await hunt(3, '--save', faults);
    for (const line of block('console').match(/^(Actual|The usual mistakes).*/gm) ?? ['a report on the page'])
      ok(output.includes(line), `${line} is not in ${output}`);
    writeFileSync(
      script,
      block('js').replace(/(await .*)\.catch\(console\.error\)/, 'while (!($1.catch(() => false)))'),
    );
    await hunt(0, '--faults', faults, '--runs', '1');
  } finally {
    rmSync(folder, { recursive: true });
  }
}
