/** Moves a group past the record that it fails on. Brokers know only the committed offset, so the user names that record. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Group, RecordPlace } from '../../api.ts';
import { call, LIVE_MS, useCall } from '../calls.ts';
import { counted, zonedTime } from '../format.ts';
import { Field, Form, openDialog, type Values } from '../parts/dialog.tsx';
import { Badge } from '../parts/layout.tsx';
import { Empty, Loaded, Notice } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { Part } from './record.tsx';

/** The default of `max.poll.records`. */
const POLL_RECORDS = 500;

/** @param place undefined for a group whose consumers have ended before their first commit */
export const openSkip = (group: Group, place: RecordPlace | undefined): void =>
  openDialog(
    'Skip a record',
    <Skip group={group} topic={place?.topic ?? ''} partition={place?.partition ?? 0} />,
    'wide',
  );

function Skip({ group, ...initial }: Omit<RecordPlace, 'offset'> & { readonly group: Group }): JSX.Element {
  const [{ topic, partition, typed }, setChoice] = useState<typeof initial & { readonly typed?: number | undefined }>(
    initial,
  );
  const [copies, setCopies] = useState(true);
  // Consumers commit when they leave.
  const { members, partitions } = useCall('group', { group: group.id }, LIVE_MS).data ?? group;
  const current = partitions.find((each) => each.topic === topic && each.partition === partition)?.offset ?? null;
  const records = useCall('records', { topic, partition, offset: current ?? 0, order: 'oldest', limit: POLL_RECORDS });
  const first = records.data?.rows[0]?.offset ?? Infinity;
  const failing = typed ?? first;
  const isUnread = Number.isInteger(failing) && failing >= first && failing < (records.data?.ranges[0]?.end ?? 0);
  const run = async ({ text }: Values): Promise<string> => {
    const copyTo = copies ? text('copyTo').trim() || `${topic}.DLT` : undefined;
    const { copied } = await call('skip', { group: group.id, topic, partition, offset: failing, current, copyTo });
    const copy = copies ? `Copied ${counted(copied, 'record')} to ${copyTo}. ` : '';
    return `${copy}The group continues at offset ${failing + 1} of ${topic}-${partition}. Start its consumers.`;
  };
  return (
    <Form
      action={isUnread ? `Skip ${counted(failing - first + 1, 'offset')}` : 'Skip'}
      isDangerous
      isBlocked={!isUnread || members.length > 0}
      run={run}
      onInput={({ text, number }) =>
        setChoice({ topic: text('topic').trim(), partition: number('partition') ?? 0, typed: number('failing') })
      }
    >
      {members.length > 0 && (
        <Notice>
          The group has {counted(members.length, 'member')}. Stop its consumers, then skip the record here. One that was
          killed stays a member until its session ends.
        </Notice>
      )}
      {isUnread && <Failing topic={topic} partition={partition} offset={failing} />}
      <div class="fields">
        <Field
          label="Topic"
          name="topic"
          initial={initial.topic}
          suggestions={[...new Set(partitions.map((each) => each.topic))]}
          required
        />
        <Field label="Partition" name="partition" type="number" initial={initial.partition} required />
        <Field
          label="Offset of the record that fails"
          name="failing"
          type="number"
          placeholder={first === Infinity ? '' : String(first)}
          hint="A consumer commits whole polls, so check its log."
        />
      </div>
      {typed !== undefined && records.data && !isUnread && (
        <Notice>The group has no uncommitted record at this offset.</Notice>
      )}
      {isUnread && failing > first && (
        <Notice>
          This also skips {counted(failing - first, 'offset')} before it, which the consumer may not have processed. To
          keep them, first run it with max.poll.records=1 until it fails again.
        </Notice>
      )}
      {topic !== '' && (
        <div class="card preview short">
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
      )}
      <label class="check">
        <input type="checkbox" checked={copies} onChange={() => setCopies(!copies)} />
        First copy the skipped records, so that they can be sent back
      </label>
      {copies && (
        <Field
          label="Dead-letter topic"
          name="copyTo"
          placeholder={`${topic}.DLT`}
          hint="A missing topic is created."
        />
      )}
    </Form>
  );
}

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
