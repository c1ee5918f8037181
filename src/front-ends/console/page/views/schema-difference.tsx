import { diffLines } from 'diff';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { useCall } from '../calls.ts';
import { Empty, Loaded, Notice } from '../parts/states.tsx';
import { placeOfReason, placesOfLines, textOf, type Schema } from './field-places.ts';

const MAX_DIFF_MS = 1_000;

interface DifferenceProps {
  readonly subject: string;
  /** The older version. */
  readonly base: number;
  readonly shown: Schema;
  /** The reasons why the registry has refused `shown`. The lines of their fields are marked. */
  readonly reasons?: readonly string[];
}

export function Difference({ subject, base, shown, reasons = [] }: DifferenceProps): JSX.Element {
  const older = useCall('schema', { subject, version: base });
  const parts = useMemo(
    () => older.data && diffLines(`${textOf(older.data)}\n`, `${textOf(shown)}\n`, { timeout: MAX_DIFF_MS }),
    [older.data, shown],
  );
  const isMarked = (schema: Schema | undefined): (() => boolean) => {
    const places = schema === undefined || reasons.length === 0 ? [] : placesOfLines(schema);
    const marked = new Set(reasons.flatMap((reason) => (older.data && placeOfReason(reason, shown, older.data)) || []));
    let line = 0;
    return () => marked.has(places[line++] ?? '');
  };
  const [isNextOld, isNextNew] = [isMarked(older.data), isMarked(shown)];
  const lines = (text: string, sign: '+ ' | '- ' | '  ') =>
    text.split(/(?<=\n)/).map((line) => {
      const [isOld, isNew] = [sign !== '+ ' && isNextOld(), sign !== '- ' && isNextNew()];
      return isOld || isNew ? <mark ref={reveal}>{sign + line}</mark> : sign + line;
    });
  return (
    <Loaded from={older}>
      {() =>
        parts === undefined ? (
          <Empty title="The versions differ too much to compare" />
        ) : (
          <pre class="code diff" tabIndex={0} role="group" aria-label="Differences">
            {parts.map(({ added, removed, value }, at) =>
              added ? (
                <ins key={at}>{lines(value, '+ ')}</ins>
              ) : removed ? (
                <del key={at}>{lines(value, '- ')}</del>
              ) : (
                <span key={at}>{lines(value, '  ')}</span>
              ),
            )}
          </pre>
        )
      }
    </Loaded>
  );
}

function reveal(mark: HTMLElement | null): void {
  requestAnimationFrame(() => mark?.closest('pre')?.querySelector('mark')?.scrollIntoView({ block: 'center' }));
}

export interface Refused {
  readonly shown: Schema;
  readonly base: number;
  readonly reasons: readonly string[];
}

/** Undefined if the message of the registry is about something else than compatibility. */
export function refusalOf(message: string, shown: Schema, latest: number): Refused | undefined {
  const [details = ''] = message.split('{oldSchema:');
  const reasons = [...details.matchAll(/description:["'](.*?)["'](?:\}|, additionalInfo:'(.*?)'\})/g)].map(
    ([, text = '', info = '']) => (info === '' || text.includes(`'${info}'`) ? text : `${text} (${info})`),
  );
  const base = Number(/\{oldSchemaVersion: (\d+)\}/.exec(details)?.[1] ?? latest);
  return reasons.length === 0 ? undefined : { shown, base, reasons };
}

export const Refusal = ({ subject, refused }: { readonly subject: string; readonly refused: Refused }): JSX.Element => (
  <>
    <Notice tone="bad">
      The schema is incompatible with version {refused.base}.
      <ul class="loss">
        {refused.reasons.map((reason) => (
          <li key={reason}>{reason}.</li>
        ))}
      </ul>
    </Notice>
    <div class="card preview">
      <Difference subject={subject} {...refused} />
    </div>
  </>
);
