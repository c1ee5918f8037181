/** What the command calls. Each part loads on first use, so that a start without contents loads none. */
import type * as Apply from './apply/apply-files.ts';
import type * as Input from './files/contents-input.ts';
import type * as Loading from './loading/initial-contents.ts';

export const readContents: typeof Input.readAllContents = async (...args) =>
  (await import('./files/contents-input.ts')).readAllContents(...args);

export const loadContents: typeof Loading.loadContents = async (...args) =>
  (await import('./loading/initial-contents.ts')).loadContents(...args);

export const warnOfDifferences: typeof Apply.warnOfDifferences = async (...args) =>
  (await import('./apply/apply-files.ts')).warnOfDifferences(...args);
