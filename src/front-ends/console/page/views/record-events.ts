import { useLayoutEffect, useState } from 'preact/hooks';

const CHANGED = 'records-changed';

/** Makes the list of records start again. */
export const recordsChanged = (): void => void dispatchEvent(new Event(CHANGED));

/** The number of calls of `recordsChanged`. */
export function useRecordChanges(): number {
  const [changes, setChanges] = useState(0);
  useLayoutEffect(() => {
    const changed = (): void => setChanges((before) => before + 1);
    addEventListener(CHANGED, changed);
    return () => removeEventListener(CHANGED, changed);
  }, []);
  return changes;
}
