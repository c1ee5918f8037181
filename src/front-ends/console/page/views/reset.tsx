import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Group, Reset } from '../../api.ts';
import { bounded, digits, runsIn, timeInput, zone } from '../format.ts';
import { Field, openDialog, type Values } from '../parts/dialog.tsx';
import { GapNotice, useGap } from '../parts/gap.tsx';
import { PlanForm } from '../parts/plan-form.tsx';
import { Notice } from '../parts/states.tsx';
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
  const [to, setTo] = useState(initial.to);
  const [isOfAllTopics, setOfAllTopics] = useState(false);
  const [mistake, setMistake] = useState<string>();
  const gap = useGap('topicsGap');
  const request = ({ text, number }: Values): Reset | undefined => {
    const chosen = text('to') as Reset['to'];
    const topic = text('topic').trim() || undefined;
    setTo(chosen);
    setOfAllTopics(topic === undefined);
    const numbers = runsIn(text('partitions'));
    const partitions = numbers?.length ? numbers : undefined;
    const lacksTopic = partitions !== undefined && topic === undefined;
    setMistake(
      numbers === undefined
        ? 'Write the partitions as numbers, such as 0, 2 or 0-3.'
        : lacksTopic
          ? 'Name the topic of these partitions.'
          : undefined,
    );
    if (numbers === undefined || lacksTopic) return undefined;
    const value = chosen === 'time' ? new Date(text('time')).getTime() : number(chosen);
    if (!Number.isFinite(value) && chosen !== 'earliest' && chosen !== 'latest') return undefined;
    return { group: group.id, to: chosen, value, topic, partitions };
  };
  return (
    <PlanForm name="planReset" request={request} action="Reset">
      {(plan) => (
        <>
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
            {to === 'time' && (
              <Field label="Time" name="time" type="datetime-local" initial={hourAgo} hint={`In ${zone()}`} required />
            )}
            {to === 'offset' && (
              <Field label="Offset" name="offset" type="number" initial={initial.value ?? 0} required />
            )}
            {to === 'shift' && (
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
          {mistake !== undefined && <Notice>{mistake}</Notice>}
          {isOfAllTopics && <GapNotice gap={gap} />}
          {plan && (
            <div class="card preview">
              <Table
                label="Preview"
                rows={plan.offsets}
                keyOf={({ topic, partition }) => `${topic}-${partition}`}
                columns={[
                  { title: 'Partition', cell: ({ topic, partition }) => `${topic}-${partition}` },
                  { title: 'Now', figure: ({ current }) => current, format: digits, style: 'number extra' },
                  { title: 'New offset', figure: ({ offset }) => offset, format: digits, style: 'number extra' },
                  {
                    title: 'Effect',
                    cell: ({ current, offset, passed }) =>
                      current !== null && offset < current ? (
                        `reads ${bounded(passed)} again`
                      ) : passed.records > 0 ? (
                        `skips ${bounded(passed)}`
                      ) : (
                        <span class="muted">{current === null ? 'new' : 'none'}</span>
                      ),
                  },
                  { title: 'New lag', cell: ({ unread }) => bounded(unread), width: 7.5, style: 'number extra' },
                ]}
                empty={null}
              />
            </div>
          )}
        </>
      )}
    </PlanForm>
  );
}
