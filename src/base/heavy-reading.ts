/** An event of the process, because each bundle has its own copy of this module. */
const EVENT = 'ottla:heavy-reading';
/** A call counts like this many bytes. */
const CALL_BYTES = 1024;

/** More than the start of a small data folder reads. */
let bytesLeft = 2 * 1024 * 1024;

/** Must be called after each synchronous read of a file. */
export function countRead(bytes: number): void {
  if (bytesLeft > 0 && (bytesLeft -= bytes + CALL_BYTES) <= 0) (process as NodeJS.EventEmitter).emit(EVENT);
}

/** Calls `listener` once the process has read 2 MiB. Unlike a timer, this works during synchronous work, such as log recovery. */
export function onHeavyReading(listener: () => void): void {
  process.once(EVENT, listener);
}
