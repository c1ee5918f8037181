/** Finds out whether an application has gone on where its connection to a dependency broke. */
import type { Event } from '../history/history.ts';
import type { Run } from '../results/run.ts';
import { hasWord } from './timeline.ts';
import type { Trace } from './trace.ts';

/** The number of different requests that name the record and have got a response. */
function answeredCount(word: string, { dependencies }: Run): number {
  const answered = dependencies.flatMap(({ requests }) => requests.filter(({ isAnswered }) => isAnswered));
  return new Set(answered.map(({ text }) => text).filter((text) => hasWord(text, word))).size;
}

/**
 * The successful repeats of the requests that broke during the work on these inputs. Empty unless each has one, and the record has
 * caused as many different requests as in the calm run: then the application has given up or skipped none.
 */
export function resumedRequests(word: string, traces: readonly Trace[], run: Run, calm: Run): Event[] {
  const usual = answeredCount(word, calm);
  if (usual === 0 || answeredCount(word, run) < usual || run.faults.some(({ kind }) => kind === 'dependency'))
    return [];
  const { deliveries } = run.history;
  const own = new Set(traces.flatMap((trace) => trace.deliveries));
  const repeats = run.dependencies.flatMap(({ name, requests }) =>
    requests.flatMap((broken, at) => {
      if (!broken.isCut) return [];
      const delivery = deliveries.findLast(({ atMs }) => atMs <= broken.atMs);
      if (delivery === undefined || !own.has(delivery)) return hasWord(broken.text, word) ? undefined : [];
      // A request such as COMMIT is the same for the next record, and for a second attempt at this one.
      const untilMs = deliveries.find(({ atMs }) => atMs > broken.atMs)?.atMs ?? Infinity;
      const next = requests.slice(at + 1).find(({ text }) => text === broken.text || hasWord(text, word));
      if (delivery.to - delivery.from > 1 || next?.text !== broken.text || next.atMs > untilMs) return undefined;
      const text = `the broken request to ${name} is sent again, and gets a response`;
      return next.isAnswered ? { atMs: next.atMs, text } : undefined;
    }),
  );
  return repeats.every((each) => each !== undefined) ? repeats : [];
}
