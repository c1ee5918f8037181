import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Group, Reset } from '../../api.ts';
import { call, useCall } from '../calls.ts';
import { count, counted, digits, timeInput } from '../format.ts';
import { Field, Form, openDialog, type Values } from '../parts/dialog.tsx';
import { Loaded, Notice } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';

const TARGETS = {
  earliest: 'The earliest offset',
  latest: 'The latest offset',
  time: 'A time',
  offset: 'An offset',
  shift: 'A distance from the current offset',
};

export const openReset = (group: Group): void => openDialog('Reset offsets', <ResetForm group={group} />, 'wide');

function ResetForm({ group }: { readonly group: Group }): JSX.Element {
  const [hourAgo] = useState(() => timeInput(Date.now() - 3_600_000));
  const [reset, setReset] = useState<Reset>({ group: group.id, to: 'earliest' });
  const plan = useCall('planReset', reset);
  const changed = ({ text, number }: Values): void => {
    const to = text('to') as Reset['to'];
    const value = to === 'time' ? new Date(text('time') || hourAgo).getTime() : (number(to) ?? 0);
    setReset({ group: group.id, to, value, topic: text('topic').trim() || undefined });
  };
  const apply = async (): Promise<string> => {
    const offsets = plan.data ?? [];
    await call('reset', { group: group.id, offsets });
    return `Reset ${counted(offsets.length, 'offset')}.`;
  };
  return (
    <Form action="Reset" isDangerous isBlocked={plan.data === undefined} run={apply} onInput={changed}>
      {group.members.length > 0 && (
        <Notice>
          The group has {counted(group.members.length, 'member')}. Stop its consumers before you reset its offsets.
        </Notice>
      )}
      <div class="fields">
        <Field
          label="Topic"
          name="topic"
          placeholder="All topics of the group"
          suggestions={[...new Set(group.partitions.map(({ topic }) => topic))]}
        />
        <Field label="Reset to" name="to" choices={TARGETS} />
        {reset.to === 'time' && <Field label="Time" name="time" type="datetime-local" initial={hourAgo} required />}
        {reset.to === 'offset' && <Field label="Offset" name="offset" type="number" initial={0} required />}
        {reset.to === 'shift' && (
          <Field
            label="Distance"
            name="shift"
            type="number"
            initial={0}
            required
            hint="A negative number reads records again."
          />
        )}
      </div>
      <div class="card preview">
        <Loaded from={plan}>
          {(rows) => (
            <Table
              label="Preview"
              rows={rows}
              keyOf={({ topic, partition }) => `${topic}-${partition}`}
              columns={[
                { title: 'Partition', cell: ({ topic, partition }) => `${topic}-${partition}` },
                { title: 'Now', figure: ({ current }) => current, format: digits, style: 'number extra' },
                { title: 'New offset', figure: ({ offset }) => offset, format: digits },
                {
                  title: 'Effect',
                  style: 'extra',
                  cell: ({ current, offset }) =>
                    current === null || current === offset ? (
                      <span class="muted">{current === null ? 'new' : 'none'}</span>
                    ) : offset < current ? (
                      `reads ${count(current - offset)} again`
                    ) : (
                      `skips ${count(offset - current)}`
                    ),
                },
                { title: 'New lag', figure: ({ end, offset }) => end - offset, style: 'number extra' },
              ]}
              empty={null}
            />
          )}
        </Loaded>
      </div>
    </Form>
  );
}
