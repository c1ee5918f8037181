import type { ComponentChildren, JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { count } from '../format.ts';
import { Button } from './layout.tsx';
import { toast } from './toast.tsx';

/** Longer text appears in parts of this length, because its layout would freeze the page. */
const PART_LENGTH = 8_000;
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

/** Ends with a line if it can, because no token of JSON spans two. */
function partAt(text: string, start: number): string {
  const most = text.slice(start, start + PART_LENGTH);
  return start + PART_LENGTH >= text.length ? most : most.slice(0, most.lastIndexOf('\n') + 1 || undefined);
}

/** A further part leaves the elements and the layout of those before it alone. */
const Part = ({ text, isJson }: { readonly text: string; readonly isJson: boolean }): JSX.Element =>
  useMemo(() => <div>{isJson ? highlighted(text) : text}</div>, [text, isJson]);

export function Code({
  text,
  isJson = false,
  label,
}: {
  readonly text: string;
  readonly isJson?: boolean;
  readonly label: string;
}): JSX.Element {
  const [wanted, setWanted] = useState(1);
  const parts: string[] = [];
  let length = 0;
  while (parts.length < wanted && length < text.length) {
    const part = partAt(text, length);
    parts.push(part);
    length += part.length;
  }
  return (
    <>
      <pre class="code" tabIndex={0} role="group" aria-label={label}>
        {parts.map((part, at) => (
          <Part key={at} text={part} isJson={isJson} />
        ))}
      </pre>
      {text.length > length && (
        <div class="more">
          {count(length)} of {count(text.length)} characters
          <Button label="Show more" onClick={() => setWanted(wanted + 1)} />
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
