import type { JSX } from 'preact';
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { Content, Format, RecordDetail, RecordPlace, RecordRow } from '../../api.ts';
import { LIVE_MS, useCall } from '../calls.ts';
import { bytes, indented, zonedTime } from '../format.ts';
import { Choice, Code, Copy, saveFile } from '../parts/code.tsx';
import { hasDialog } from '../parts/dialog.tsx';
import { Badge, Button } from '../parts/layout.tsx';
import { Loaded, Notice } from '../parts/states.tsx';
import { link, replaceQuery } from '../route.ts';
import { openProduce } from './produce.tsx';

export const FORMATS: Readonly<Record<Format, string>> = {
  json: 'JSON',
  text: 'Text',
  binary: 'Hex',
  avro: 'Avro',
  protobuf: 'Protobuf',
  'json-schema': 'JSON Schema',
};

const HEX_COLUMNS = 12;
/** More headers, and longer values, appear on request. */
const HEADERS_AT_ONCE = 200;
const MAX_HEADER_LENGTH = 200;

const STATES = {
  aborted: ['bad', 'Aborted', 'Its transaction was aborted, so read_committed consumers skip it.'],
  pending: ['warn', 'Pending', 'It is in or behind an open transaction, so read_committed consumers wait for it.'],
} as const;

export const RecordState = ({ state }: Pick<RecordRow, 'state'>): JSX.Element | null =>
  state === 'committed' ? null : <Badge tone={STATES[state][0]}>{STATES[state][1]}</Badge>;

/** @param least the number of bytes after which it may end */
function bytesOf({ base64 }: Content, least = Infinity): Uint8Array<ArrayBuffer> {
  const binary = atob(base64.slice(0, Math.ceil(least / 3) * 4));
  const all = new Uint8Array(binary.length);
  for (let at = 0; at < all.length; at++) all[at] = binary.charCodeAt(at);
  return all;
}

const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));
const hexOf = (all: Uint8Array): string => Array.from(all, (byte) => HEX[byte]).join(' ');

/** The dump ends after this many bytes; the download has all. */
const MAX_DUMP_BYTES = 64 * 1024;

function hexDump(all: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < Math.min(all.length, MAX_DUMP_BYTES); at += HEX_COLUMNS) {
    const row = all.subarray(at, at + HEX_COLUMNS);
    const letters = String.fromCharCode(...row).replace(/[^ -~]/g, '.');
    lines.push(`${at.toString(16).padStart(4, '0')}  ${hexOf(row).padEnd(HEX_COLUMNS * 3)} ${letters}`);
  }
  return [...lines, ...(all.length > MAX_DUMP_BYTES ? ['… download the bytes for the rest'] : [])].join('\n');
}

const UTF_8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Each run of bytes that is not UTF-8 is read as Windows-1252, which includes Latin-1. */
const asText = (content: Content): string =>
  content.text ??
  atob(content.base64).replace(/[\x80-\xff]+/g, (characters) => {
    const run = Uint8Array.from(characters, (each) => each.charCodeAt(0));
    try {
      return UTF_8.decode(run);
    } catch {
      return new TextDecoder('windows-1252').decode(run);
    }
  });

export function RecordPanel({
  topic,
  partition,
  offset,
  mayProduce,
}: RecordPlace & { readonly mayProduce: boolean }): JSX.Element {
  const [isPending, setPending] = useState(false);
  const record = useCall('record', { topic, partition, offset }, isPending ? LIVE_MS : undefined);
  useLayoutEffect(() => setPending(record.data?.state === 'pending'), [record.data?.state]);
  const close = (): void => replaceQuery({ record: undefined });
  useLayoutEffect(() => {
    const pressed = ({ key }: KeyboardEvent): void => void (key === 'Escape' && !hasDialog() && close());
    addEventListener('keydown', pressed);
    return () => removeEventListener('keydown', pressed);
  }, []);
  const name = `${topic}-${partition}-${offset}`;
  return (
    <section class="card panel" aria-label="Record">
      <div class="card-head">
        <h2>
          Partition {partition}, offset {offset}
        </h2>
        <div class="actions">
          {record.data && mayProduce && (
            <Button icon="send" label="Send again" onClick={() => openProduce(topic, record.data)} />
          )}
          <Copy
            what="the link"
            text={new URL(link(['topics', topic], { record: `${partition}-${offset}` }), location.href).href}
          />
          <Button kind="icon" icon="close" label="Close" onClick={close} />
        </div>
      </div>
      <Loaded from={record}>
        {({ timestampMs, state, key, value, headers, notes, ...rest }) => (
          <div class="panel-body">
            <div class="facts">
              <span>{zonedTime(timestampMs)}</span>
              <span>{bytes(rest.bytes)}</span>
              <RecordState state={state} />
            </div>
            {[...notes, ...(state === 'committed' ? [] : [STATES[state][2]])].map((note) => (
              <Notice key={note}>{note}</Notice>
            ))}
            <Part title="Key" content={key} file={`${name}.key`} />
            <Part title="Value" content={value} file={`${name}.value`} />
            {headers.length > 0 && <Headers headers={headers} file={name} />}
          </div>
        )}
      </Loaded>
    </section>
  );
}

function Headers({ headers, file }: Pick<RecordDetail, 'headers'> & { readonly file: string }): JSX.Element {
  const [shown, setShown] = useState(HEADERS_AT_ONCE);
  return (
    <>
      <h3>Headers</h3>
      <dl class="headers">
        {headers.slice(0, shown).map(({ key, value }, at) => (
          <Header key={at} name={key} content={value} file={`${file}.header-${at}`} />
        ))}
      </dl>
      {headers.length > shown && (
        <div class="more">
          {shown} of {headers.length} headers
          <Button label="Show more headers" onClick={() => setShown(shown + HEADERS_AT_ONCE)} />
        </div>
      )}
    </>
  );
}

function headerText(name: string, content: Content): string {
  const { format, integer } = content;
  if (format !== 'binary') return asText(content);
  if (integer === undefined) return hexOf(bytesOf(content, MAX_HEADER_LENGTH));
  return /timestamp$/i.test(name) ? `${integer} (${zonedTime(Number(integer))})` : integer;
}

function Header({
  name,
  content,
  file,
}: {
  readonly name: string;
  readonly content: Content | null;
  readonly file: string;
}): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const text = useMemo(() => content && headerText(name, content), [content]);
  const isLong = (text?.length ?? 0) > MAX_HEADER_LENGTH;
  return (
    <div class={isOpen ? 'is-open' : ''}>
      <dt>{name}</dt>
      <dd>
        {text === null ? (
          <span class="muted">null</span>
        ) : isOpen ? (
          <Part title="Header" content={content} file={file} />
        ) : (
          <>
            <bdi>{isLong ? `${text.slice(0, MAX_HEADER_LENGTH)}…` : text}</bdi>{' '}
            {(isLong || content?.text === null) && (
              <button
                type="button"
                class="is-link"
                aria-label={`${isLong ? 'Show all' : 'Bytes'} of ${name}`}
                onClick={() => setOpen(true)}
              >
                {isLong ? 'Show all' : 'Bytes'}
              </button>
            )}
          </>
        )}
      </dd>
    </div>
  );
}

export function Part({
  title,
  content,
  file,
}: {
  readonly title: string;
  readonly content: Content | null;
  readonly file: string;
}): JSX.Element {
  const format = content?.format ?? 'text';
  const views = [
    ...new Set([
      FORMATS[format],
      ...(content?.schemaId === undefined ? ['Text'] : []),
      'Hex',
      ...(content?.integer === undefined ? [] : ['Integer']),
    ]),
  ];
  const [view, setView] = useState(format === 'binary' && content?.integer !== undefined ? 'Integer' : FORMATS[format]);
  const isJson = !['Hex', 'Text', 'Integer'].includes(view);
  const text = useMemo(() => {
    if (content === null) return '';
    if (view === 'Integer') return content.integer ?? '';
    return view === 'Hex'
      ? hexDump(bytesOf(content, MAX_DUMP_BYTES + 1))
      : isJson
        ? indented(content.text ?? '')
        : asText(content);
  }, [content, view]);
  if (content === null)
    return (
      <div class="part-head">
        <h3>{title}</h3>
        {title === 'Value' ? <Badge tone="info">Tombstone</Badge> : <span class="muted">null</span>}
      </div>
    );
  const what = title.toLowerCase();
  return (
    <>
      <div class="part-head">
        <h3>{title}</h3>
        {content.schemaId !== undefined && (
          <span class="muted">
            schema {content.schemaId}
            {content.message && `, ${content.message}`}
          </span>
        )}
        <div class="actions">
          <Choice label={`Format of the ${what}`} choices={views} value={view} onChange={setView} />
          <Copy what={`the ${what}`} text={text} />
          <Button
            kind="icon"
            icon="download"
            label={`Download the ${what}`}
            onClick={() => saveFile(file, [bytesOf(content)])}
          />
        </div>
      </div>
      <Code key={view} label={title} text={text} isJson={isJson} />
    </>
  );
}
