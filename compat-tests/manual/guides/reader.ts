/**
 * Does with the code blocks of a page what its reader does:
 * - `sh` is run. A line whose comment begins with `# fails` must exit with an error, and every other line must succeed.
 * - `text` has lines that the block before it must print.
 * - `js` and `yaml` are saved under the name in their first line.
 * - `diff` changes one line of a saved file.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repository } from '../../support/brokers.ts';
import { Program } from '../../support/program.ts';

const BLOCK_MS = 180_000;

export interface Block {
  readonly language: string;
  readonly text: string;
}

/** Returns the blocks of each section of a page such as `guides/desk`, by its heading. */
export function sectionsOf(page: string): Map<string, Block[]> {
  const [, ...sections] = readFileSync(join(repository, `docs/${page}.md`), 'utf8').split(/^## /m);
  return new Map(
    sections.map((section) => [
      section.slice(0, section.indexOf('\n')),
      [...section.matchAll(/^```(\w*)\n([^]*?)\n```$/gm)].map(([, language = '', text = '']) => ({ language, text })),
    ]),
  );
}

/** Requires whole lines in their order; the output can have others between them. `…` stands for any text. */
export function assertPrinted(output: string, expected: string): void {
  let lines = output.replace(/ +/g, ' ').split('\n');
  for (const line of expected.replace(/ +/g, ' ').split('\n')) {
    if (line === '' || line === '…') continue;
    const parts = line.split('…').map((part) => RegExp.escape(part));
    const pattern = new RegExp(`^${parts.join('.*')}$`);
    const index = lines.findIndex((each) => pattern.test(each));
    assert.ok(index >= 0, `"${line}" is missing in: ${output}`);
    lines = lines.slice(index + 1);
  }
}

export class Reader {
  readonly folder: string;
  readonly #onOutput: (output: string) => void;
  readonly #savedFiles = new Set<string>();
  #lastOutput = '';

  constructor(folder: string, onOutput: (output: string) => void) {
    this.folder = folder;
    this.#onOutput = onOutput;
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, '.variables'), '');
  }

  /** Exported variables last until the next call, as in one terminal. Returns stdout and stderr. */
  async run(script: string): Promise<string> {
    const lines = [
      'cd "$0"; exec 2>&1; source .variables',
      script.replace(/^(.*?) +# fails.*/gm, 'if $1; then echo "The command should have failed."; exit 1; fi'),
      'export -p > .variables',
    ];
    const shell = new Program('bash', {
      command: 'bash',
      args: ['-euo', 'pipefail', '-c', lines.join('\n'), this.folder],
    });
    shell.start();
    const exitCode = await shell.ended(BLOCK_MS);
    this.#onOutput(shell.lastOutput);
    assert.equal(exitCode, 0, shell.lastOutput);
    return shell.lastOutput;
  }

  async follow(blocks: readonly Block[]): Promise<void> {
    for (const { language, text } of blocks) {
      if (language === 'sh') this.#lastOutput = await this.run(text);
      else if (language === 'text') assertPrinted(this.#lastOutput, text);
      else if (language === 'diff') this.#change(text);
      else if (language !== 'console') this.#save(text);
    }
  }

  #save(text: string): void {
    const name = /^(?:\/\/|#) (\S+)\n/.exec(text)?.[1] ?? assert.fail(`no file name in ${text}`);
    const file = join(this.folder, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `${text}\n`);
    this.#savedFiles.add(file);
  }

  #change(diff: string): void {
    const [, before = '', after = ''] = /^-(.*)\n\+(.*)$/.exec(diff) ?? assert.fail(`not one changed line: ${diff}`);
    const file = [...this.#savedFiles].find((each) => readFileSync(each, 'utf8').split('\n').includes(before));
    assert.ok(file !== undefined, `no saved file has the line "${before}"`);
    writeFileSync(file, readFileSync(file, 'utf8').replace(before, after));
  }
}
