/** What the fields of "Send again" show of a record, and the bytes that follow from them. What the user has not edited keeps its bytes. */
import { diffArrays } from 'diff';
import type { Content, NewContent } from '../../api.ts';
import { indented } from '../format.ts';

/** A longer original is shown only on request, because a text area with it slows the page down. */
const MAX_EDITED_LENGTH = 100_000;

export type Mode = 'text' | 'json' | 'schema' | 'base64' | 'null' | 'original';

export function modeOf(original: Content | null): Mode {
  if (original === null) return 'null';
  const { format, text, base64, schemaId } = original;
  if (base64.length > MAX_EDITED_LENGTH) return 'original';
  if (text === null) return 'base64';
  return schemaId !== undefined ? 'schema' : format === 'json' ? 'json' : 'text';
}

/** The original as a field shows it in this format. */
export function viewOf({ text, base64 }: Content, mode: Mode): string {
  if (mode === 'null' || mode === 'original') return '';
  return mode === 'base64' ? base64 : mode === 'schema' ? indented(text ?? '') : (text ?? '');
}

/** Fields change line ends: a text area to LF, and a single line to nothing. */
export const isUnedited = (typed: string, text: string, lineEnd: '\n' | ''): boolean =>
  typed === text.replace(/\r\n?|\n/g, lineEnd);

/** Gives each unedited line its original line end, and the other lines the first one of the original. */
export function withLineEnds(typed: string, original: string): string {
  const ends = original.match(/\r\n?|\n/g) ?? [];
  const lineEnds: string[] = [];
  let at = 0;
  for (const { added, removed, count } of diffArrays(original.split(/\r\n?|\n/), typed.split('\n'))) {
    for (let line = 0; line < count && !removed; line++)
      lineEnds.push((added ? undefined : ends[at + line]) ?? ends[0] ?? '\n');
    if (!added) at += count;
  }
  let line = 0;
  return typed.replace(/\n/g, () => lineEnds[line++] ?? '\n');
}

/** The original bytes if the field still stands for them; otherwise undefined. */
export function keptContent(original: Content, mode: Mode, typed: string): NewContent | undefined {
  const hasSameMeaning =
    mode === 'base64' || mode === 'original' || (mode === 'schema') === (original.schemaId !== undefined);
  const isKept = mode === 'original' || (hasSameMeaning && isUnedited(typed, viewOf(original, mode), '\n'));
  return isKept ? { base64: original.base64 } : undefined;
}
