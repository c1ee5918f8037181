import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';

const SHOWN_MS = 4_000;

let show: (text: string) => void = () => {};

/** Confirms an action. */
export const toast = (text: string): void => show(text);

export function Toast(): JSX.Element {
  const [shown, setShown] = useState<{ readonly text: string }>();
  show = (text) => setShown({ text });
  useEffect(() => {
    const timer = setTimeout(() => setShown(undefined), SHOWN_MS);
    return () => clearTimeout(timer);
  }, [shown]);
  return (
    <div class="toast" role="status">
      {shown && <div>{shown.text}</div>}
    </div>
  );
}
