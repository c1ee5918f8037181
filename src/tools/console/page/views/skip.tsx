/** Moves a group past the record that it fails on. Brokers know only the committed offset, so the user names that record. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Group, RecordPlace } from '../../api.ts';
import { call, LIVE_MS, useCall } from '../calls.ts';
import { counted } from '../format.ts';
import { Field, Form, openDialog } from '../parts/dialog.tsx';
import { Badge } from '../parts/layout.tsx';
import { Empty, Loaded, Notice } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';

/** The default of `max.poll.records`. */
const POLL_RECORDS = 500;

export const openSkip = (group: Group, { topic, partition }: RecordPlace): void =>
  openDialog('Skip a record', <Skip group={group} topic={topic} partition={partition} />, 'wide');

function Skip({ group, topic, partition }: Omit<RecordPlace, 'offset'> & { readonly group: Group }): JSX.Element {
  const [failing, setFailing] = useState<number>();
  // Consumers commit when they leave.
  const { members, partitions } = useCall('group', { group: group.id }, LIVE_MS).data ?? group;
  const progress = partitions.find((each) => each.topic === topic && each.partition === partition);
  const current = progress?.offset ?? null;
  const records = useCall('records', { topic, partition, offset: current ?? 0, order: 'oldest', limit: POLL_RECORDS });
  const first = records.data?.rows[0]?.offset ?? Infinity;
  const isUnread =
    failing !== undefined && Number.isInteger(failing) && failing >= first && failing < (progress?.end ?? 0);
  const run = async (): Promise<string> => {
    const offset = (failing ?? 0) + 1;
    await call('reset', { group: group.id, offsets: [{ topic, partition, offset, current }] });
    return `The group continues at offset ${offset} of ${topic}-${partition}.`;
  };
  return (
    <Form
      action={isUnread ? `Skip ${counted(failing - first + 1, 'offset')}` : 'Skip'}
      isDangerous
      isBlocked={!isUnread || members.length > 0}
      run={run}
      onInput={({ number }) => setFailing(number('failing'))}
    >
      {members.length > 0 && (
        <Notice>The group has {counted(members.length, 'member')}. Stop its consumers before you skip a record.</Notice>
      )}
      <Field
        label="Offset of the record that fails"
        name="failing"
        type="number"
        required
        hint={`Take it from the consumer's log. A consumer commits whole polls, so it can be any of these uncommitted records of ${topic}-${partition}.`}
      />
      {failing !== undefined && records.data && !isUnread && (
        <Notice>The group has no uncommitted record at this offset.</Notice>
      )}
      {isUnread && failing > first && (
        <Notice>
          This also skips {counted(failing - first, 'offset')} before it, which the consumer may not have processed. To
          keep them, first run it with max.poll.records=1 until it fails again.
        </Notice>
      )}
      <div class="card preview">
        <Loaded from={records}>
          {({ rows }) => (
            <Table
              label="Uncommitted records"
              rows={rows}
              keyOf={({ offset }) => offset}
              columns={[
                { title: 'Offset', width: 6, style: 'number', cell: ({ offset }) => offset },
                { title: 'Key', width: 9, style: 'extra', cell: ({ key }) => <code>{key?.text ?? 'null'}</code> },
                { title: 'Value', cell: ({ value }) => <code>{value?.text ?? 'null'}</code> },
                {
                  title: 'Effect',
                  width: 6,
                  cell: ({ offset }) => isUnread && offset <= failing && <Badge tone="bad">Skipped</Badge>,
                },
              ]}
              empty={<Empty title="No uncommitted record was found" />}
            />
          )}
        </Loaded>
      </div>
    </Form>
  );
}
