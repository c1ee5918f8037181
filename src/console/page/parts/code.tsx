import type { ComponentChildren, JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { count } from '../format.ts';
import { Button } from './layout.tsx';
import { toast } from './toast.tsx';

/** Longer text appears in parts of this length, because its layout would freeze the page. */
const PART_LENGTH = 20_000;
const TOKEN = /("(?:[^"\\\n]|\\.)*"?)(\s*:)?|-?\b\d[\d.eE+-]*|\b(?:true|false|null)\b/g;

/** Colours the tokens of JSON. It also takes a beginning of it. */
export function highlighted(json: string): ComponentChildren[] {
  const parts: ComponentChildren[] = [];
  let end = 0;
  for (const { 0: token, 1: string, 2: colon, index } of json.matchAll(TOKEN)) {
    const kind = string === undefined ? 'literal' : colon === undefined ? 'string' : 'name';
    parts.push(json.slice(end, index), <span class={`json-${kind}`}>{string ?? token}</span>, colon);
    end = index + token.length;
  }
  return [...parts, json.slice(end)];
}

export function Code({
  text,
  isJson = false,
  label,
}: {
  readonly text: string;
  readonly isJson?: boolean;
  readonly label: string;
}): JSX.Element {
  const [length, setLength] = useState(PART_LENGTH);
  const shown = useMemo(
    () => (isJson ? highlighted(text.slice(0, length)) : text.slice(0, length)),
    [text, length, isJson],
  );
  return (
    <>
      <pre class="code" tabIndex={0} role="group" aria-label={label}>
        {shown}
      </pre>
      {text.length > length && (
        <div class="more">
          {count(length)} of {count(text.length)} characters
          <Button label="Show more" onClick={() => setLength(length + PART_LENGTH)} />
        </div>
      )}
    </>
  );
}

async function copy(text: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
    toast('Copied.');
  } catch {
    toast('The browser does not let this page use the clipboard.');
  }
}

export const Copy = ({ text, what }: { readonly text: string; readonly what: string }): JSX.Element => (
  <Button kind="icon" icon="copy" label={`Copy ${what}`} onClick={() => void copy(text)} />
);

export const Snippet = ({ text, what }: { readonly text: string; readonly what: string }): JSX.Element => (
  <div class="snippet">
    <Code text={text} label={what} />
    <Copy text={text} what={what} />
  </div>
);

export function saveFile(name: string, parts: BlobPart[]): void {
  const href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

interface ChoiceProps<T extends string> {
  readonly label: string;
  readonly choices: readonly T[];
  readonly value: T;
  readonly onChange: (value: T) => void;
}

export const Choice = <T extends string>({ label, choices, value, onChange }: ChoiceProps<T>): JSX.Element => (
  <div class="choice" role="group" aria-label={label}>
    {choices.map((each) => (
      <button key={each} type="button" aria-pressed={each === value} onClick={() => onChange(each)}>
        {each}
      </button>
    ))}
  </div>
);
