/** The dialogs that delete records. Each first shows what the topic has, and who uses it. */
import type { ComponentChildren, JSX } from 'preact';
import { call, LIVE_MS, useCall } from '../calls.ts';
import { bytes, count, counted, rate, sumOf } from '../format.ts';
import { Form, openDialog } from '../parts/dialog.tsx';
import { GapNotice, useGap } from '../parts/gap.tsx';
import { Loaded } from '../parts/states.tsx';
import { go, link } from '../route.ts';
import { recordsChanged } from './record-events.ts';
import { recordsIn } from './topic-parts.tsx';

const MAX_NAMED = 8;

/** `isShown` when the facts, or the reasons why they are unknown, have arrived. */
export function useTopicUse(topic: string): { readonly isShown: boolean; readonly facts: JSX.Element } {
  const contents = useCall('topic', { topic }, LIVE_MS);
  const activity = useCall('topicActivity', { topic }, LIVE_MS);
  const gap = useGap('groupsGap');
  const subjects = useCall('subjects', {}).data?.filter(
    ({ name }) => name === `${topic}-key` || name === `${topic}-value`,
  );
  const facts = (
    <>
      <Loaded from={contents}>
        {({ partitions, doubt }) => {
          const records = sumOf(partitions.map(recordsIn));
          const size = sumOf(partitions.map((each) => each.bytes));
          return (
            <p>
              It has <strong>{records === null ? 'an unknown number of records' : counted(records, 'record')}</strong>
              {size !== null && ` (${bytes(size)})`} in {counted(partitions.length, 'partition')}.
              {subjects?.map(({ name }) => ` The subject ${name} stays.`)}
              {doubt !== null &&
                ` Whether a schema registry or Kafka Connect keeps its state in it is unknown: ${doubt}.`}
            </p>
          );
        }}
      </Loaded>
      <Loaded from={activity}>
        {({ groups, produced }) => (
          <ul class="loss">
            {(produced.values.at(-1) ?? 0) > 0 && <li>Producers are writing {rate(produced.values.at(-1))} to it.</li>}
            {groups.slice(0, MAX_NAMED).map(({ id, members, lag }) => (
              <li key={id}>
                The group <code>{id}</code>{' '}
                {members === null
                  ? 'is unavailable, and may read it.'
                  : `reads it: ${counted(members, 'member')}, ${lag === null ? 'lag unknown' : `${count(lag)} unread`}.`}
              </li>
            ))}
            {groups.length > MAX_NAMED && <li>{counted(groups.length - MAX_NAMED, 'more group')}.</li>}
            {groups.length === 0 && gap === null && (
              <li>No group reads it. Consumers without a group are not visible.</li>
            )}
          </ul>
        )}
      </Loaded>
      <GapNotice gap={gap} />
    </>
  );
  return {
    isShown: gap !== undefined && [contents, activity].every(({ data, failure }) => (data ?? failure) !== undefined),
    facts,
  };
}

interface LossProps {
  readonly action: string;
  readonly topic: string;
  readonly run: () => Promise<string>;
  readonly children: ComponentChildren;
}

function Loss({ action, topic, run, children }: LossProps): JSX.Element {
  const { isShown, facts } = useTopicUse(topic);
  return (
    <Form action={action} isDangerous isBlocked={!isShown} run={run}>
      <p>{children}</p>
      {facts}
    </Form>
  );
}

export function openEmpty(topic: string, topicId: string | undefined): void {
  const run = async (): Promise<string> => {
    await call('emptyTopic', { topic, topicId }).finally(recordsChanged);
    return `Emptied ${topic}.`;
  };
  openDialog(
    'Empty topic',
    <Loss action="Empty topic" topic={topic} run={run}>
      All records of <code>{topic}</code> will be deleted. This cannot be undone. Its partitions, configs and offsets
      stay.
    </Loss>,
  );
}

export function openDelete(topic: string, topicId: string | undefined): void {
  const run = async (): Promise<string> => {
    await call('deleteTopic', { topic, topicId });
    go(link(['topics']));
    return `Deleted ${topic}.`;
  };
  openDialog(
    'Delete topic',
    <Loss action="Delete topic" topic={topic} run={run}>
      <code>{topic}</code> will be deleted with its records, its configs, and the offsets of its groups. This cannot be
      undone.
    </Loss>,
  );
}
