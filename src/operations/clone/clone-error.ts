/** A clone cannot go on. The message is meant for the user. */
export class CloneError extends Error {
  override name = 'CloneError';
}
