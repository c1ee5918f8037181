/** The dialogs that delete records. Each shows who uses the topic beside its plan. */
import type { ComponentChildren, JSX } from 'preact';
import { LIVE_MS, useCall } from '../calls.ts';
import { counted, rate } from '../format.ts';
import { openDialog } from '../parts/dialog.tsx';
import { GapNotice, useGap } from '../parts/gap.tsx';
import { PlanForm } from '../parts/plan-form.tsx';
import { Loaded } from '../parts/states.tsx';
import { go, link } from '../route.ts';
import { lagText } from './group-parts.tsx';
import { recordsChanged } from './record-events.ts';

const MAX_NAMED = 8;

/** `isShown` when the facts, or the reasons why they are unknown, have arrived. */
export function useTopicUse(topic: string): { readonly isShown: boolean; readonly facts: JSX.Element } {
  const activity = useCall('topicActivity', { topic }, LIVE_MS);
  const gap = useGap('groupsGap');
  const subjects = useCall('subjects', {}).data?.filter(
    ({ name }) => name === `${topic}-key` || name === `${topic}-value`,
  );
  const facts = (
    <>
      {subjects?.map(({ name }) => (
        <p key={name}>The subject {name} stays.</p>
      ))}
      <Loaded from={activity}>
        {({ groups, produced }) => (
          <ul class="loss">
            {(produced.values.at(-1) ?? 0) > 0 && <li>Producers are writing {rate(produced.values.at(-1))} to it.</li>}
            {groups.slice(0, MAX_NAMED).map(({ id, members, lag, atMost }) => (
              <li key={id}>
                The group <code>{id}</code>{' '}
                {members === null
                  ? 'is unavailable, and may read it.'
                  : `reads it: ${counted(members, 'member')}, ${atMost === null ? 'lag unknown' : `${lagText({ lag: atMost === 0 ? 0 : lag, atMost })} unread`}.`}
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
    isShown: gap !== undefined && (activity.data ?? activity.failure) !== undefined,
    facts,
  };
}

interface LossProps {
  readonly name: 'planEmptyTopic' | 'planDeleteTopic';
  readonly action: string;
  readonly topic: string;
  readonly topicId: string | undefined;
  readonly onDone: () => void;
  readonly children: ComponentChildren;
}

function Loss({ topic, topicId, children, ...form }: LossProps): JSX.Element {
  const { isShown, facts } = useTopicUse(topic);
  return (
    <PlanForm {...form} request={() => ({ topic, topicId })} isWaiting={!isShown}>
      {() => (
        <>
          <p>{children}</p>
          {facts}
        </>
      )}
    </PlanForm>
  );
}

export const openEmpty = (topic: string, topicId: string | undefined): void =>
  openDialog(
    'Empty topic',
    <Loss name="planEmptyTopic" action="Empty topic" topic={topic} topicId={topicId} onDone={recordsChanged}>
      The records of <code>{topic}</code> will be deleted. This cannot be undone. Its partitions, configs and offsets
      stay.
    </Loss>,
  );

export const openDelete = (topic: string, topicId: string | undefined): void =>
  openDialog(
    'Delete topic',
    <Loss
      name="planDeleteTopic"
      action="Delete topic"
      topic={topic}
      topicId={topicId}
      onDone={() => go(link(['topics']))}
    >
      <code>{topic}</code> will be deleted with its records, its configs, and the offsets of its groups. This cannot be
      undone.
    </Loss>,
  );
