import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';

const SHOWN_MS = 4_000;
/** A long text, such as a warning, stays until it can be read. */
const CHARACTER_MS = 70;

let show: (text: string) => void = () => {};

/** Confirms an action. */
export const toast = (text: string): void => show(text);

export function Toast(): JSX.Element {
  const [shown, setShown] = useState<{ readonly text: string; readonly isOver?: true }>();
  show = (text) => setShown({ text });
  useEffect(() => {
    if (shown === undefined || shown.isOver) return undefined;
    // The next confirmation can come before this effect is cleaned up.
    const timer = setTimeout(
      () => setShown((now) => (now === shown ? { ...shown, isOver: true } : now)),
      Math.max(SHOWN_MS, CHARACTER_MS * shown.text.length),
    );
    return () => clearTimeout(timer);
  }, [shown]);
  return (
    <div class="toast" role="status">
      {shown && <div class={shown.isOver && 'is-over'}>{shown.text}</div>}
    </div>
  );
}
