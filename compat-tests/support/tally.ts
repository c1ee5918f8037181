import './state-folder.ts';

/** Prints and counts the results of a suite's checks. */
export class Tally {
  private readonly suite: string;
  private passed = 0;
  private failed = 0;

  constructor(suite: string) {
    this.suite = suite;
  }

  ok(what: string): void {
    this.passed++;
    console.log(`ok ${what}`);
  }

  fail(what: string, why: unknown): void {
    this.failed++;
    console.log(`FAIL ${what}: ${reason(why)}`);
  }

  /** Runs a check, which fails if it throws or exceeds `limitMs`. Returns whether it passed. */
  async check(what: string, run: () => Promise<void> | void, limitMs = 480_000): Promise<boolean> {
    try {
      await within(limitMs, run);
      this.ok(what);
      return true;
    } catch (error) {
      this.fail(what, error);
      return false;
    }
  }

  /** Prints the summary and sets the exit code: 0 only if at least one check ran and none failed. */
  close(): void {
    console.log(`${this.suite}: ${this.passed} passed, ${this.failed} failed`);
    if (this.failed > 0 || this.passed === 0) process.exitCode = 1;
  }
}

/** Runs `run`. Throws its error, or another error if it takes longer than `limitMs`. */
export async function within(limitMs: number, run: () => Promise<void> | void): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`took longer than ${limitMs} ms`)), limitMs);
  });
  try {
    await Promise.race([run(), limit]);
  } finally {
    clearTimeout(timer);
  }
}

function reason(why: unknown): string {
  const text = why instanceof Error ? why.message : String(why);
  return text
    .trim()
    .replace(/\s*\n\s*/g, ' | ')
    .slice(0, 600);
}
