import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Preview, RecordQuery, RecordRow } from '../../api.ts';
import { useAllowed } from '../calls.ts';
import { bytes, count, counted, NONE, time, timeInput, zone, zonedTime } from '../format.ts';
import { highlighted } from '../parts/code.tsx';
import { Field, Form, openDialog, valuesOf } from '../parts/dialog.tsx';
import { Icon } from '../parts/icon.tsx';
import { Badge, Button, Card } from '../parts/layout.tsx';
import { Empty, Notice, Problem, sentence, Skeleton } from '../parts/states.tsx';
import { Table, type Column } from '../parts/table.tsx';
import { currentRoute, go, linkWith, replaceQuery, useRoute, type Query } from '../route.ts';
import { FORMATS, RecordPanel, RecordState } from './record.tsx';
import { recordsChanged, useRecordChanges } from './record-events.ts';
import { openExport, openImport } from './record-files.tsx';
import { offsetsIn, placeOf, useRecordList, type RecordList } from './record-list.ts';
import { openSendBack } from './send-back.tsx';

const STARTS = { newest: 'Newest first', oldest: 'Oldest first', offset: 'From offset', time: 'From time' };
/** The choices of a partition that follow from the exact key of a search. */
const KEY_HASHES = { murmur2: 'Java, kafkajs', crc32: 'librdkafka', fnv1a: 'Sarama' };
/** Names of topics whose records count as dead letters, whatever their headers. */
const DEAD_LETTER_TOPIC = /(^|[-._])(dl[qt]|dead[-._]?letters?|failed|errors?)($|[-._])/i;
const MAX_LISTED_PARTITIONS = 2_000;

function shown(preview: Preview): ComponentChildren {
  const { format, text, integer } = preview;
  if (integer !== undefined)
    return (
      <>
        <code>{integer}</code> <Badge>Integer</Badge> <code class="muted">{text}</code>
      </>
    );
  if (format === 'text') return <code>{text === '' ? <span class="muted">empty</span> : text}</code>;
  return (
    <>
      {format !== 'json' && <Badge>{FORMATS[format]}</Badge>}{' '}
      <code>{format === 'binary' ? text : highlighted(text)}</code>
    </>
  );
}

export const COLUMNS: readonly Column<RecordRow>[] = [
  {
    title: 'Time',
    // A zone has from 3 to 9 characters.
    width: 7 + 0.45 * zone().length,
    cell: ({ timestampMs }) => (
      <span class="time" title={zonedTime(timestampMs)}>
        {time(timestampMs).slice(11)}
        <small>
          {time(timestampMs).slice(0, 10)} {zone(timestampMs)}
        </small>
      </span>
    ),
  },
  { title: 'Partition', width: 5, style: 'number minor', cell: ({ partition }) => partition },
  { title: 'Offset', width: 6, style: 'number extra', cell: ({ offset }) => offset },
  {
    title: 'Key',
    width: 9.5,
    style: 'extra',
    cell: ({ key }) => (key === null ? <span class="muted">null</span> : shown(key)),
  },
  {
    title: 'Value',
    cell: ({ value, state }) => (
      <>
        <RecordState state={state} /> {value === null ? <Badge tone="info">Tombstone</Badge> : shown(value)}
      </>
    ),
  },
  { title: 'Size', width: 5.5, style: 'number minor', cell: (each) => <span class="muted">{bytes(each.bytes)}</span> },
];

const REASON: Column<RecordRow> = {
  title: 'Why it failed',
  cell: ({ reason }) => reason ?? <span class="muted">{NONE}</span>,
};

/** The fields take the place of the value. */
function columnsOf({ columns, rows }: RecordList, hasDeadLetters: boolean): Column<RecordRow>[] {
  const fields = columns.map((title, at): Column<RecordRow> => ({
    title,
    cell: ({ fields, state }) => (
      <>
        {at === 0 && <RecordState state={state} />}{' '}
        {typeof fields?.[at] === 'string' ? <code>{fields[at]}</code> : <span class="muted">{NONE}</span>}
      </>
    ),
  }));
  const all = COLUMNS.flatMap((column) => (column.title === 'Value' && fields.length > 0 ? fields : [column]));
  const hasReasons = hasDeadLetters && rows.some(({ reason }) => reason !== undefined);
  return hasReasons ? all.map((column) => (column.title === 'Size' ? REASON : column)) : all;
}

const openColumns = (columns: string | undefined): void =>
  openDialog(
    'Columns',
    <Form action="Show" run={async ({ text }) => void go(linkWith({ columns: text('columns').trim() }))}>
      <Field
        label="Fields"
        name="columns"
        initial={columns}
        placeholder="$.id, $.items[0].sku, header:trace"
        hint="Without fields, the list shows the whole value."
      />
    </Form>,
  );

function queryOf(topic: string, { q, from, at = '0', partition, columns }: Query): RecordQuery {
  const keyHash = Object.keys(KEY_HASHES).find((hash) => hash === partition);
  return {
    topic,
    search: q,
    partition: partition === undefined || keyHash !== undefined ? undefined : Number(partition),
    keyHash,
    columns,
    offset: from === 'offset' ? Number(at) : undefined,
    timeMs: from === 'time' ? Number(at) : undefined,
  };
}

/** The URL parameters for the values of the search fields. @param from the start position of the current list */
function typedIn(form: HTMLFormElement, from = 'newest'): Query {
  const { text } = valuesOf(form);
  const start = text('from');
  const fresh = { offset: '0', time: String(Date.now() - 3_600_000) }[start];
  const typed = start === 'time' ? String(Math.max(0, new Date(text('at')).getTime() || 0)) : text('at');
  return {
    q: text('q').trim(),
    partition: text('partition'),
    from: start === 'newest' ? undefined : start,
    at: start === from ? typed : fresh,
  };
}

/** Applies a search that was typed but not submitted, because a button that ignored it would act on too many records. */
function applyTyped(topic: string): RecordQuery {
  const form = document.querySelector<HTMLFormElement>('form[role=search]');
  if (form !== null) replaceQuery(typedIn(form, currentRoute().query['from']));
  return queryOf(topic, currentRoute().query);
}

interface RecordsProps {
  readonly topic: string;
  readonly partitions: number;
  readonly mayProduce: boolean;
}

/** Asks for the rights only in a topic with dead letters. */
function SendBack({
  query,
  chosen,
}: {
  readonly query: RecordQuery;
  readonly chosen: readonly RecordRow[];
}): JSX.Element | null {
  const places =
    chosen.length === 0
      ? undefined
      : chosen.map(({ partition, offset, timestampMs }) => ({ partition, offset, timestampMs }));
  if (!useAllowed('topics')('sendBack')) return null;
  return (
    <div class="actions">
      <Button
        icon="send"
        label={places ? `Send ${places.length} back` : 'Send back'}
        onClick={() => openSendBack(places ? { ...query, places } : applyTyped(query.topic))}
      />
      <span class="muted">
        These are dead letters. Select some, or send all that match the search back to their topics.
      </span>
    </div>
  );
}

export function Records({ topic, partitions, mayProduce }: RecordsProps): JSX.Element {
  const { query: given } = useRoute();
  const { q, from = 'newest', live, record, columns, dead } = given;
  const query = queryOf(topic, given);
  const isLive = live !== undefined && from === 'newest';
  const list = useRecordList(query, from === 'newest' ? 'newest' : 'oldest', isLive, useRecordChanges());
  const [checked, setChecked] = useState<{ readonly list?: RecordList; readonly places: readonly string[] }>({
    places: [],
  });
  const places = checked.list === list ? checked.places : [];
  const hasDeadLetters =
    dead !== undefined ||
    (list.rows.length > 0 && DEAD_LETTER_TOPIC.test(topic)) ||
    list.rows.some(({ origin }) => origin !== undefined);
  const selection: Column<RecordRow> = {
    title: 'Selection',
    width: 2.5,
    style: 'actions',
    cell: (row) => {
      const place = placeOf(row);
      const toggle = (): void =>
        setChecked({
          list,
          places: places.includes(place) ? places.filter((each) => each !== place) : [...places, place],
        });
      return (
        <input
          type="checkbox"
          aria-label={`Select ${place}`}
          title={row.origin && `From ${row.origin}`}
          checked={places.includes(place)}
          onChange={toggle}
        />
      );
    },
  };
  const [, openPartition, openOffset] = /^(\d+)-(\d+)$/.exec(record ?? '') ?? [];
  return (
    <>
      <div class="toolbar">
        <Search given={given} partitions={partitions} />
        <button
          type="button"
          class="live"
          aria-pressed={isLive}
          onClick={() => {
            applyTyped(topic);
            replaceQuery(isLive ? { live: undefined } : { live: '1', from: undefined, at: undefined });
          }}
        >
          <span class={`dot ${isLive ? 'good' : ''}`} /> Live
        </button>
        <Button kind="icon" icon="refresh" label="Reload" onClick={recordsChanged} />
        <Button kind="icon" icon="columns" label="Columns" onClick={() => openColumns(columns)} />
        {mayProduce && !hasDeadLetters && (
          <Button kind="icon" icon="send" label="Treat as dead letters" onClick={() => replaceQuery({ dead: '1' })} />
        )}
        <Button
          icon="download"
          label="Export"
          onClick={() => {
            const typed = applyTyped(topic);
            // Another search loads a new list, which is not paused.
            openExport(JSON.stringify(typed) === JSON.stringify(query) ? { ...query, until: list.pausedAt } : typed);
          }}
        />
        {mayProduce && <Button icon="upload" label="Import" onClick={() => openImport(topic)} />}
      </div>
      {hasDeadLetters && <SendBack query={query} chosen={list.rows.filter((row) => places.includes(placeOf(row)))} />}
      {list.notes.map((note) => (
        <Notice key={note}>{note}</Notice>
      ))}
      {list.failure && list.rows.length > 0 && <Notice tone="bad">{sentence(list.failure.message)}</Notice>}
      <div class={`split ${openOffset === undefined ? '' : 'is-open'}`}>
        <Card>
          <Table
            label="Records"
            isHeavy
            rows={list.rows}
            keyOf={placeOf}
            href={(row) => linkWith({ record: placeOf(row) })}
            classOf={(row) => (placeOf(row) === record ? 'selected' : '')}
            columns={[...columnsOf(list, hasDeadLetters), ...(hasDeadLetters ? [selection] : [])]}
            empty={<NoRecords list={list} isSearch={q !== undefined} isLive={isLive} />}
          />
          {list.rest !== undefined && <Footer list={list} isSearch={q !== undefined} />}
        </Card>
        {openOffset !== undefined && (
          <RecordPanel
            key={record}
            topic={topic}
            partition={Number(openPartition)}
            offset={Number(openOffset)}
            mayProduce={mayProduce}
          />
        )}
      </div>
    </>
  );
}

function Search({ given, partitions }: { readonly given: Query; readonly partitions: number }): JSX.Element {
  const { q = '', from = 'newest', at = '0', partition = '' } = given;
  const apply = (form: HTMLFormElement | null): void => {
    if (form === null) return;
    const href = linkWith({ ...typedIn(form, from), record: undefined });
    if (href === location.hash) recordsChanged();
    else go(href);
  };
  const fields = useRef<HTMLFormElement>(null);
  // The fields follow the URL, such as after the browser's Back, but other renderings keep what the user types.
  useLayoutEffect(() => {
    for (const input of fields.current?.querySelectorAll('input') ?? []) input.value = input.defaultValue;
  }, [q, from, at]);
  const changed = ({ currentTarget }: Event): void => apply((currentTarget as HTMLInputElement).form);
  const listed = Array.from({ length: Math.min(partitions, MAX_LISTED_PARTITIONS) }, (_, each) => String(each));
  return (
    <form
      ref={fields}
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        apply(event.currentTarget);
      }}
    >
      <label class="search">
        <Icon name="search" />
        <input
          type="search"
          name="q"
          defaultValue={q}
          autocomplete="off"
          spellcheck={false}
          aria-label="Search records"
          placeholder="Search: text  key==42  $.total>100"
        />
        <kbd aria-hidden="true">/</kbd>
      </label>
      <select name="from" aria-label="Start" value={from} onChange={changed}>
        {Object.entries(STARTS).map(([value, label]) => (
          <option key={value} value={value}>
            {label}
          </option>
        ))}
      </select>
      {from === 'offset' && <input type="number" name="at" aria-label="Offset" min={0} defaultValue={at} />}
      {from === 'time' && (
        <input type="datetime-local" name="at" aria-label="Time" step={1} defaultValue={timeInput(Number(at))} />
      )}
      {from === 'time' && <span class="muted zone">{zone(Number(at))}</span>}
      <select name="partition" aria-label="Partition" value={partition} onChange={changed}>
        <option value="">All partitions</option>
        {(/key\s*==/i.test(q) || partition in KEY_HASHES) &&
          Object.entries(KEY_HASHES).map(([hash, clients]) => (
            <option key={hash} value={hash}>
              The key's: {clients}
            </option>
          ))}
        {[...new Set([...listed, partition])]
          .filter((each) => each !== '' && !(each in KEY_HASHES))
          .map((each) => (
            <option key={each} value={each}>
              Partition {each}
            </option>
          ))}
      </select>
      <button>Search</button>
    </form>
  );
}

function NoRecords({
  list,
  isSearch,
  isLive,
}: {
  readonly list: RecordList;
  readonly isSearch: boolean;
  readonly isLive: boolean;
}): JSX.Element {
  if (list.failure !== undefined) return <Problem failure={list.failure} />;
  if (list.rest === undefined || list.isLoading) return <Skeleton />;
  if (list.isIncomplete) return <Empty title="Nothing was found in the records that could be read" icon="warning" />;
  if (isLive) return <Empty title="Waiting for records">They appear here as they arrive.</Empty>;
  if (!isSearch) return <Empty title="No records">Switch on Live to wait for them.</Empty>;
  return (
    <Empty title={list.rest.length > 0 ? 'No match so far' : 'No record matches'} icon="search">
      All words must match. Try <code>key:42</code>, <code>value:"two words"</code>, <code>header:trace=7f</code>,{' '}
      <code>key == 42</code>, <code>$.items[0].sku =~ /^B-/</code>, <code>$.total &gt; 100 or not has:$.total</code>,{' '}
      <code>is:tombstone</code> or <code>is:aborted</code>.
    </Empty>
  );
}

function Footer({ list, isSearch }: { readonly list: RecordList; readonly isSearch: boolean }): JSX.Element {
  const { rows, total, rest = [], isLoading, hasGaps, isIncomplete } = list;
  const searched = total - offsetsIn(rest);
  return (
    <div class="more">
      <span role="status" aria-live={isLoading ? 'off' : 'polite'}>
        {isSearch && hasGaps
          ? `The newest ${count(rows.length)} matches`
          : isSearch
            ? `${count(rows.length)} found in ${count(searched)} of ${counted(total, 'offset')}`
            : counted(rows.length, 'record')}
        {isIncomplete && ', incomplete'}
        {hasGaps && '. The live tail has left out older records; reload to page through them.'}
      </span>
      {isLoading && isSearch && <progress aria-label="Search" max={total} value={searched} />}
      {isLoading ? (
        <Button label="Cancel" onClick={list.cancel} />
      ) : (
        rest.length > 0 &&
        !hasGaps && <Button label={isSearch ? 'Continue' : 'Load more'} onClick={() => void list.more()} />
      )}
    </div>
  );
}
