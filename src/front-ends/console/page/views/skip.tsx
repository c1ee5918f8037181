/** Moves a group past the record that it fails on. */
import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { Group, RecordPlace, Skip, SkipPlan } from '../../api.ts';
import { useCall } from '../calls.ts';
import { zonedTime } from '../format.ts';
import { Field, openDialog, type Values } from '../parts/dialog.tsx';
import { Badge } from '../parts/layout.tsx';
import { PlanForm } from '../parts/plan-form.tsx';
import { Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { Part, RecordState } from './record.tsx';

const MAX_NAMED = 10;

/** @param place undefined if the diagnosis names no record */
export const openSkip = (group: Group, place: RecordPlace | undefined): void =>
  openDialog('Skip a record', <SkipForm group={group} initial={place} />, 'wide');

function SkipForm({
  group,
  initial,
}: {
  readonly group: Group;
  readonly initial: RecordPlace | undefined;
}): JSX.Element {
  const [copies, setCopies] = useState(true);
  /** What a plan has offered for the empty fields. It stays, so that the dialog never moves on to another record. */
  const offered = useRef<{ readonly fields: string; readonly skip: Partial<Skip> }>(undefined);
  const typed = useRef('');
  const request = ({ text, number }: Values): Skip => {
    const given = { topic: text('topic').trim() || undefined, partition: number('partition'), first: number('first') };
    typed.current = JSON.stringify(given);
    const kept = offered.current?.fields === typed.current ? offered.current.skip : given;
    const copyTo = copies ? text('copyTo').trim() : undefined;
    return { group: group.id, ...kept, offset: number('failing') ?? (kept as Partial<Skip>).offset, copyTo };
  };
  const keep = ({ place, first, offset }: SkipPlan): void => {
    if (offset !== undefined && offered.current?.fields !== typed.current)
      offered.current = { fields: typed.current, skip: { ...place, first, offset } };
  };
  const [needsFirst, setNeedsFirst] = useState(false);
  return (
    <PlanForm name="planSkip" request={request} action="Skip">
      {(plan) => {
        if (plan !== undefined) keep(plan);
        if (plan !== undefined && plan.needsFirst !== needsFirst) setNeedsFirst(plan.needsFirst);
        const { place, first, offset } = { ...offered.current?.skip, place: plan?.place, ...plan };
        return (
          <>
            {place && plan?.offset !== undefined && <Failing {...place} offset={plan.offset} />}
            <div class="fields">
              <Field
                label="Topic"
                name="topic"
                initial={initial?.topic}
                placeholder={place?.topic ?? ''}
                suggestions={[...new Set(group.partitions.map(({ topic }) => topic))]}
              />
              <Field
                label="Partition"
                name="partition"
                type="number"
                initial={initial?.partition}
                placeholder={String(place?.partition ?? '')}
              />
              {needsFirst && (
                <Field
                  label="Offset at which the group began"
                  name="first"
                  type="number"
                  placeholder={String(first ?? '')}
                />
              )}
              <Field
                label="Offset of the record that fails"
                name="failing"
                type="number"
                placeholder={String(offset ?? '')}
                hint="A consumer commits whole polls, so check its log."
              />
            </div>
            {plan && plan.place === undefined && plan.waiting.length > 0 && (
              <p>
                Records wait in{' '}
                {plan.waiting
                  .slice(0, MAX_NAMED)
                  .map(({ topic, partition, records }) => `${topic}-${partition} (${records})`)
                  .join(', ')}
                {plan.waiting.length > MAX_NAMED && ' and other partitions'}.
              </p>
            )}
            {plan && plan.rows.length > 0 && <Uncommitted {...plan} />}
            <label class="check">
              <input type="checkbox" checked={copies} onChange={() => setCopies(!copies)} />
              First copy the skipped records, so that they can be sent back
            </label>
            {copies && (
              <Field label="Dead-letter topic" name="copyTo" placeholder={place ? `${place.topic}.DLT` : ''} />
            )}
          </>
        );
      }}
    </PlanForm>
  );
}

const Uncommitted = ({ rows, offset: last = -1 }: SkipPlan): JSX.Element => (
  <div class="card preview short">
    <Table
      label="Uncommitted records"
      rows={rows}
      keyOf={({ offset }) => offset}
      columns={[
        { title: 'Offset', width: 6, style: 'number', cell: ({ offset }) => offset },
        { title: 'Key', width: 9, style: 'extra', cell: ({ key }) => <code>{key?.text ?? 'null'}</code> },
        {
          title: 'Value',
          cell: ({ value, state }) => (
            <>
              <RecordState state={state} /> <code>{value?.text ?? 'null'}</code>
            </>
          ),
        },
        { title: 'Effect', width: 6, cell: ({ offset }) => offset <= last && <Badge tone="bad">Skipped</Badge> },
      ]}
      empty={null}
    />
  </div>
);

const Failing = (place: RecordPlace): JSX.Element => (
  <section class="failing" aria-label="Record to skip">
    <Loaded from={useCall('record', place)}>
      {({ offset, timestampMs, key, value }) => (
        <>
          <div class="facts">
            <strong>Offset {offset}</strong>
            <span>{zonedTime(timestampMs)}</span>
            <span>
              key <code>{key === null ? 'null' : (key.text ?? key.integer ?? key.base64).slice(0, 100)}</code>
            </span>
          </div>
          <Part key={offset} title="Value" content={value} file={`${place.topic}-${place.partition}-${offset}.value`} />
        </>
      )}
    </Loaded>
  </section>
);
