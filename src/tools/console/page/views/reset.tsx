import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Group, Reset } from '../../api.ts';
import { call, LIVE_MS, useCall } from '../calls.ts';
import { count, counted, digits, numbersIn, timeInput, zone } from '../format.ts';
import { Field, Form, openDialog, type Values } from '../parts/dialog.tsx';
import { GapNotice, useGap } from '../parts/gap.tsx';
import { Loaded, Notice } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';

const TARGETS = {
  earliest: 'The earliest offset',
  latest: 'The latest offset',
  time: 'A time',
  offset: 'An offset',
  shift: 'A distance from the current offset',
};

type Choice = Omit<Reset, 'group'>;

export const openReset = (group: Group, initial: Choice = { to: 'earliest' }): void =>
  openDialog('Reset offsets', <ResetForm group={group} initial={initial} />, 'wide');

function ResetForm({ group, initial }: { readonly group: Group; readonly initial: Choice }): JSX.Element {
  const [hourAgo] = useState(() => timeInput(Date.now() - 3_600_000));
  const [reset, setReset] = useState<Reset>({ group: group.id, ...initial });
  const { members } = useCall('group', { group: group.id }, LIVE_MS).data ?? group;
  // Consumers commit when they leave.
  const plan = useCall('planReset', reset, undefined, members.length);
  const gap = useGap('topicsGap');
  const changed = ({ text, number }: Values): void => {
    const to = text('to') as Reset['to'];
    const value = to === 'time' ? new Date(text('time') || hourAgo).getTime() : (number(to) ?? 0);
    const partitions = text('partitions').trim() === '' ? undefined : numbersIn(text('partitions'));
    setReset({ group: group.id, to, value, topic: text('topic').trim() || undefined, partitions });
  };
  const apply = async (): Promise<string> => {
    const offsets = plan.data ?? [];
    await call('reset', { group: group.id, offsets });
    return `Reset ${counted(offsets.length, 'offset')}.`;
  };
  return (
    <Form action="Reset" isDangerous isBlocked={plan.data === undefined} run={apply} onInput={changed}>
      {members.length > 0 && (
        <Notice>
          The group has {counted(members.length, 'member')}. Stop its consumers before you reset its offsets.
        </Notice>
      )}
      <div class="fields">
        <Field
          label="Topic"
          name="topic"
          initial={initial.topic}
          placeholder="All topics of the group"
          suggestions={[...new Set(group.partitions.map(({ topic }) => topic))]}
        />
        <Field label="Partitions" name="partitions" placeholder="All" initial={initial.partitions?.join(', ')} />
        <Field label="Reset to" name="to" choices={TARGETS} initial={initial.to} />
        {reset.to === 'time' && (
          <Field
            label="Time"
            name="time"
            type="datetime-local"
            initial={hourAgo}
            hint={`In ${zone(reset.value)}`}
            required
          />
        )}
        {reset.to === 'offset' && (
          <Field label="Offset" name="offset" type="number" initial={initial.value ?? 0} required />
        )}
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
      {reset.topic === undefined && <GapNotice gap={gap} />}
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
