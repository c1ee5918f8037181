import type { Talk } from './talk.ts';

/** Records whether the work takes between `leastMs` and `mostMs`. The limits must be wide, because both brokers share a busy machine. */
export async function timed<T>(
  talk: Talk,
  label: string,
  leastMs: number,
  mostMs: number,
  work: () => Promise<T>,
): Promise<T> {
  const start = performance.now();
  const done = await work();
  const tookMs = performance.now() - start;
  const result = tookMs < leastMs ? 'too early' : tookMs > mostMs ? 'too late' : 'in time';
  talk.note(`${label}: ${leastMs} to ${mostMs} ms`, result);
  return done;
}
