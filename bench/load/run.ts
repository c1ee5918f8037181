import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { Figures } from './measure.ts';

const loadGenerator = fileURLToPath(new URL('../load.ts', import.meta.url));

/** Runs the load generator in a separate process. */
export async function runLoad(args: readonly (string | number)[]): Promise<Figures> {
  const child = spawn(process.execPath, [loadGenerator, ...args.map(String)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  await once(child, 'close');
  return JSON.parse(output) as Figures;
}
