/** Checks the reads of brokers that a test never stops. */

/** `testing/jest.cjs` and `testing/vitest.mjs` run the checks after each file. A global, because Jest can load this module again. */
const CHECKS = Symbol.for('ottla.uncheckedReads');

const holder = globalThis as { [CHECKS]?: Set<() => void> };

/** Returns the checks, each of which throws the mistake of one broker and removes itself. */
export function uncheckedReads(): Set<() => void> {
  if (holder[CHECKS] !== undefined) return holder[CHECKS];
  const checks = (holder[CHECKS] = new Set<() => void>());
  process.once('exit', (code) => {
    try {
      for (const check of checks) check();
    } catch (error) {
      process.stderr.write(`Ottla: ${(error as Error).stack}\n`);
      if (code === 0) process.exitCode = 1;
    }
  });
  return checks;
}
