import type { BegunRequest, RunRequest } from '../../server/index.ts';

export const unanswered = (): BegunRequest => ({ ready: undefined, reply: new Promise(() => {}), timing: undefined });

/** Begins a request when `due` resolves. `begin` gets a copy of the frame, because the connection reuses its buffer. */
export function postponed(
  due: Promise<void>,
  frame: Buffer,
  run: RunRequest,
  begin: (frame: Buffer, run: RunRequest) => BegunRequest,
): BegunRequest {
  const kept = Buffer.from(frame);
  const begun = due.then(() => begin(kept, (change, other = kept) => run(change, other)));
  return { ready: begun.then(({ ready }) => ready), reply: begun.then(({ reply }) => reply), timing: undefined };
}
