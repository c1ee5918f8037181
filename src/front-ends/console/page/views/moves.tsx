/** Balancing, draining, moving a partition and changing the replication factor: a preview, and then the progress. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { MoveGoal, MoveProgress, PlannedMoves } from '../../api.ts';
import { call, LIVE_MS, useAllowed, useCall } from '../calls.ts';
import { bytes, counted, NONE, numbersIn } from '../format.ts';
import { confirm, Field, Form, openDialog, type Values } from '../parts/dialog.tsx';
import { Button, Card, type Parent } from '../parts/layout.tsx';
import { Bar } from '../parts/plot.tsx';
import { Empty, Loaded, Notice, sentence } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';

const nameOf = ({ topic, partition }: { readonly topic: string; readonly partition: number }): string =>
  `${topic}-${partition}`;

function titleOf(goal: MoveGoal): string {
  if (goal.kind === 'balance') return 'Balance the brokers';
  if (goal.kind === 'drain') return `Drain broker ${goal.brokers.join(', ')}`;
  return goal.kind === 'move' ? `Move ${nameOf(goal)}` : `Replication factor of ${goal.topic}`;
}

function open(goal: MoveGoal, fields?: JSX.Element, edited?: (values: Values) => MoveGoal): void {
  openDialog(
    titleOf(goal),
    <MoveForm initial={goal} edited={edited}>
      {fields}
    </MoveForm>,
    'wide',
  );
}

export const openBalance = (): void => open({ kind: 'balance' });
export const openDrain = (broker: number): void => open({ kind: 'drain', brokers: [broker] });

export const openReplicate = (topic: string, topicId: string, factor: number): void =>
  open(
    { kind: 'replicate', topic, topicId, factor },
    <Field label="Replicas afterwards" name="factor" type="number" initial={factor} required />,
    ({ number }) => ({ kind: 'replicate', topic, topicId, factor: number('factor') ?? 0 }),
  );

export const openMove = (topic: string, topicId: string, partition: number, to: readonly number[]): void =>
  open(
    { kind: 'move', topic, topicId, partition, to },
    <Field
      label="Brokers afterwards"
      name="to"
      initial={to.join(', ')}
      hint="The first becomes the leader."
      required
    />,
    ({ text }) => ({ kind: 'move', topic, topicId, partition, to: numbersIn(text('to')) }),
  );

interface MoveFormProps extends Parent {
  readonly initial: MoveGoal;
  readonly edited: ((values: Values) => MoveGoal) | undefined;
}

function MoveForm({ initial, edited, children }: MoveFormProps): JSX.Element {
  const [goal, setGoal] = useState(initial);
  const [attempts, setAttempts] = useState(0);
  const plan = useCall('planMoves', { goal }, undefined, attempts);
  const start = async ({ number }: Values): Promise<string> => {
    const mib = number('throttle');
    const throttle = mib === undefined ? undefined : Math.round(mib * 2 ** 20);
    await call('startMoves', { goal, throttle, digest: plan.data?.digest ?? '' }).finally(() =>
      setAttempts(attempts + 1),
    );
    return 'Started to move the replicas.';
  };
  const hasWork = plan.data !== undefined && plan.data.moves.length + plan.data.elections > 0;
  return (
    <Form
      action="Start"
      isBlocked={!hasWork}
      shownError={plan.failure?.message}
      run={start}
      onInput={(values) => setGoal(edited?.(values) ?? goal)}
    >
      <div class="fields">
        {children}
        <Field label="Throttle, MiB per second" name="throttle" type="number" placeholder="No limit" />
      </div>
      {plan.data?.note !== undefined && <Notice>{plan.data.note}</Notice>}
      <div class="card preview">
        <Loaded from={plan}>
          {(data) => (hasWork ? <Preview {...data} /> : <Empty title="Nothing needs to move" />)}
        </Loaded>
      </div>
    </Form>
  );
}

const Preview = ({ moves, elections }: PlannedMoves): JSX.Element => (
  <>
    <Table
      label="Preview"
      rows={moves}
      keyOf={nameOf}
      columns={[
        { title: 'Partition', cell: nameOf },
        { title: 'From', cell: ({ from }) => from.join(', '), width: 7 },
        { title: 'To', cell: ({ to }) => to.join(', '), width: 7 },
        { title: 'Copies', figure: (each) => each.bytes, format: bytes, style: 'number extra' },
      ]}
      empty={null}
    />
    <div class="more">
      {counted(moves.length, 'reassignment')}, {counted(elections, 'leader election')},{' '}
      {bytes(moves.reduce((sum, each) => sum + each.bytes, 0))} of copies
    </div>
  </>
);

const openStop = (id: string): void =>
  confirm(
    'Stop moving',
    'Unfinished partitions go back to their former brokers. Finished ones stay where they are.',
    () => call('stopMoves', { id }).then(() => 'Asked the brokers to stop.'),
  );

function Run({ id, goal, state, moved, total, reason = '' }: MoveProgress): JSX.Element {
  const may = useAllowed('cluster');
  if (state === 'failed')
    return (
      <Notice tone="bad">
        {titleOf(goal)} is not done. {sentence(reason)}.
      </Notice>
    );
  return (
    <div class="more">
      <span role="status">
        {titleOf(goal)}: {state === 'done' && 'done, '}moved {moved} of {counted(total, 'partition')}
        {state === 'running' && reason !== '' && `. ${reason}`}
      </span>
      {state === 'running' && <progress aria-label="Moved partitions" max={total} value={moved} />}
      {state === 'running' && may('startMoves') && <Button label="Stop" onClick={() => openStop(id)} />}
    </div>
  );
}

/** It asks each broker, and a throttle is rarely left. */
const THROTTLE_MS = 30_000;
const MAX_NAMED = 5;

export function LeftThrottle(): JSX.Element | null {
  const topics = useCall('leftThrottle', {}, THROTTLE_MS).data ?? [];
  const may = useAllowed('cluster');
  if (topics.length === 0) return null;
  const names = topics.slice(0, MAX_NAMED).join(', ') + (topics.length > MAX_NAMED ? ', …' : '');
  const remove = (): void =>
    confirm('Remove the throttle', `The replicas of ${names} will catch up at full speed.`, () =>
      call('removeThrottle', {}).then(() => 'Removed the throttle.'),
    );
  return (
    <Notice>
      An earlier move has left its throttle on {names}. It slows down replicas that catch up.{' '}
      {may('planConfig') && <Button label="Remove the throttle" onClick={remove} />}
    </Notice>
  );
}

/** Shows nothing while no replica has moved. @param topic limits it to this one */
export function Moves({ topic }: { readonly topic?: string }): JSX.Element | null {
  const loading = useCall('moves', {}, LIVE_MS);
  const { run = null, reassignments = [] } = loading.data ?? {};
  const rows = reassignments.filter((each) => each.topic === (topic ?? each.topic));
  const isAbout = run !== null && (topic === undefined || ('topic' in run.goal && run.goal.topic === topic));
  if (!isAbout && rows.length === 0) return null;
  return (
    <Card title="Moving replicas">
      <Loaded from={loading}>
        {() => (
          <Table
            label="Reassignments"
            rows={rows}
            keyOf={nameOf}
            columns={[
              { title: 'Partition', cell: nameOf },
              { title: 'Adding', cell: ({ adding }) => adding.join(', ') || NONE, width: 7, style: 'extra' },
              { title: 'Removing', cell: ({ removing }) => removing.join(', ') || NONE, width: 7, style: 'extra' },
              {
                title: 'Copied',
                figure: ({ copied }) => copied,
                format: (share) => (typeof share === 'number' ? `${Math.floor(share * 100)} %` : NONE),
              },
              { title: 'Progress', width: 10, style: 'extra', cell: ({ copied }) => <Bar share={copied ?? 0} /> },
            ]}
            empty={null}
          />
        )}
      </Loaded>
      {isAbout && <Run {...run} />}
    </Card>
  );
}
