import type { Clock, Timer } from './clock.ts';

/** Resolves after `ms`. Like every timer of a `Clock`, it does not keep the process alive: see `holdProcess`. */
export const sleep = (clock: Clock, ms: number): Promise<void> => new Promise((done) => clock.after(ms, done));

/** Resolves to `late` if `work` takes longer than `ms`. The work continues. */
export async function within<T, L>(clock: Clock, ms: number, work: Promise<T>, late: L): Promise<T | L> {
  let timer: Timer | undefined;
  try {
    return await Promise.race([work, new Promise<L>((done) => (timer = clock.after(ms, () => done(late))))]);
  } finally {
    timer?.cancel();
  }
}
