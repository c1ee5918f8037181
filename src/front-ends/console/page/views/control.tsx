import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import type { ControlState } from '../../api.ts';
import { call, failureOf, newChangeId, refresh, saveControlToken, useCall } from '../calls.ts';
import { count, duration, indented, NONE, timeOfDay, zonedSecond, zone } from '../format.ts';
import { Code, highlighted } from '../parts/code.tsx';
import { Field, Form, openDialog, type Values } from '../parts/dialog.tsx';
import { Badge, Button, Card, Filter, Page, Toggle, useFilter } from '../parts/layout.tsx';
import { Empty, Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { toast } from '../parts/toast.tsx';
import { linkWith, replaceQuery, useRoute } from '../route.ts';
import { Findings } from './findings.tsx';

const CONTROL_MS = 1_000;
const APIS = [
  'Produce',
  'Fetch',
  'Metadata',
  'ListOffsets',
  'OffsetCommit',
  'OffsetFetch',
  'FindCoordinator',
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'ConsumerGroupHeartbeat',
  'InitProducerId',
  'EndTxn',
];
const ERRORS = [
  'NOT_LEADER_OR_FOLLOWER',
  'NOT_ENOUGH_REPLICAS',
  'REQUEST_TIMED_OUT',
  'MESSAGE_TOO_LARGE',
  'TOPIC_AUTHORIZATION_FAILED',
  'COORDINATOR_NOT_AVAILABLE',
  'REBALANCE_IN_PROGRESS',
];

export function ControlPage(): JSX.Element {
  const control = useCall('control', {}, CONTROL_MS);
  const mayChange = useCall('status', {}).data?.isReadOnly === false;
  return (
    <Page title="Control" facts="The clock, faults, findings and requests of this test broker">
      {control.failure?.kind === 'token' ? (
        <TokenForm />
      ) : (
        <Loaded from={control}>
          {(state) => (
            <>
              <div class="pair">
                <Clock {...state} mayChange={mayChange} />
                <Faults {...state} mayChange={mayChange} />
              </div>
              <Findings />
              <Requests {...state} />
            </>
          )}
        </Loaded>
      )}
    </Page>
  );
}

async function unlock({ text }: Values): Promise<string> {
  // Other characters cannot be in a header, nor in the token.
  saveControlToken(text('token').replace(/[^!-~]/g, ''));
  await call('control', {}).catch(() => Promise.reject(new Error('The token is wrong.')));
  return 'Unlocked.';
}

const TokenForm = (): JSX.Element => (
  <div class="card sign-in">
    <Form action="Unlock" canCancel={false} run={unlock}>
      <Field label="Control token" name="token" type="password" required hint="The value of --control-token." />
    </Form>
  </div>
);

type PartProps = ControlState & { readonly mayChange: boolean };

const Clock = ({ nowMs, aheadMs, mayChange }: PartProps): JSX.Element => (
  <Card
    title="Clock"
    aside={aheadMs > 0 ? <Badge tone="warn">{duration(aheadMs)} ahead</Badge> : <Badge>Real time</Badge>}
  >
    <div class="clock">
      <strong>{zonedSecond(nowMs)}</strong>
      {mayChange && <Advance />}
    </div>
  </Card>
);

function Advance(): JSX.Element {
  // It stays after a lost response, so that a second attempt does not advance the clock again.
  const changeId = useRef<string>(undefined);
  const run = async ({ text }: Values): Promise<string> => {
    changeId.current ??= newChangeId();
    try {
      const done = await call('advanceClock', { duration: text('duration'), changeId: changeId.current });
      changeId.current = undefined;
      return done;
    } catch (error) {
      if (failureOf(error).kind !== 'gone') changeId.current = undefined;
      throw error;
    }
  };
  return (
    <Form action="Advance" canCancel={false} run={run}>
      <Field
        label="Duration"
        name="duration"
        initial="1 hour"
        suggestions={['1 minute', '1 hour', '1 day', '7 days']}
        required
      />
    </Form>
  );
}

const asNumber = (text: string | undefined): string | number | undefined =>
  /^-?\d+$/.test(text ?? '') ? Number(text) : text;

async function addFault({ text, number }: Values): Promise<string> {
  const typed = (name: string): string | undefined => text(name).trim() || undefined;
  const [api, error, delay, close] = [typed('api'), typed('error')?.toUpperCase(), typed('delay'), typed('close')];
  // The broker's messages name effects that this form does not have.
  if ((error ?? delay ?? close) === undefined) throw new Error('Choose an error, a delay, or to close the connection.');
  if (error !== undefined && close !== undefined)
    throw new Error('A closed connection gets no error. Choose one of the two.');
  const given = Object.entries({
    ...{ api: APIS.find((each) => each.toLowerCase() === api?.toLowerCase()) ?? api, close },
    // An error can be given by its code, and a delay in ms.
    ...{ error: asNumber(error), delay: asNumber(delay), topic: typed('topic'), clientId: typed('clientId') },
    ...{ times: number('times'), probability: number('probability') },
  });
  await call('addFault', {
    rule: Object.fromEntries(given.filter(([, value]) => value !== undefined)) as Record<string, string | number>,
  });
  return 'Added the fault.';
}

const openFault = (): void =>
  openDialog(
    'New fault',
    <Form action="Add" run={addFault}>
      <div class="fields">
        <Field label="API" name="api" suggestions={APIS} placeholder="All" />
        <Field label="Topic" name="topic" placeholder="All" />
        <Field label="Client id" name="clientId" placeholder="All" />
        <Field label="Answer with the error" name="error" suggestions={ERRORS} />
        <Field label="Delay" name="delay" placeholder="2 s" hint="A number alone is in ms." />
        <Field
          label="Close the connection"
          name="close"
          choices={{ '': 'No', before: 'Before handling', after: 'After handling' }}
        />
        <Field label="Times" name="times" type="number" placeholder="No limit" />
        <Field label="Probability" name="probability" type="number" placeholder="1" hint="From 0 to 1." />
      </div>
      <p class="muted">Faults apply to the requests of clients, not to those of the console, such as its Produce.</p>
    </Form>,
    'wide',
  );

const removeFault = (id: number): void =>
  void call('removeFault', { id }).then(refresh, (error) => toast(failureOf(error).message));

const Faults = ({ faults, mayChange }: PartProps): JSX.Element => (
  <Card title="Faults" aside={mayChange && <Button icon="plus" label="New fault" onClick={openFault} />}>
    <Table
      label="Faults"
      rows={faults}
      keyOf={({ id }) => id}
      columns={[
        { title: 'Rule', cell: ({ rule }) => <code>{highlighted(indented(rule).replace(/\n */g, ' '))}</code> },
        { title: 'Hits', figure: (each) => each.count, width: 4.5 },
        {
          title: 'Actions',
          width: 3.5,
          style: 'actions',
          cell: ({ id }) =>
            mayChange && <Button kind="icon" icon="trash" label="Remove the fault" onClick={() => removeFault(id)} />,
        },
      ]}
      empty={
        <p class="inset muted">No faults are active. A fault makes requests fail, wait, or lose their connection.</p>
      }
    />
  </Card>
);

function Requests({ requests }: ControlState): JSX.Element {
  const [matches, { query }] = [useFilter(), useRoute()];
  const { request: open, paused, errors: errorsOnly } = query;
  const shown = useRef(requests);
  if (paused === undefined && open === undefined) shown.current = requests;
  return (
    <>
      <div class="toolbar">
        <Filter label="Filter requests" />
        <Toggle name="errors" label="Only errors" />
        <Toggle name="paused" label="Pause" />
      </div>
      <div class={`split ${open === undefined ? '' : 'is-open'}`}>
        <Card>
          <Table
            label="Requests"
            rows={shown.current.filter(
              ({ api, clientId, errors, isClosed }) =>
                matches(api, clientId ?? '', ...errors) && (errors.length > 0 || isClosed || errorsOnly === undefined),
            )}
            keyOf={({ id }) => id}
            href={({ id }) => linkWith({ request: String(id) })}
            classOf={({ id }) => (String(id) === open ? 'selected' : '')}
            columns={[
              { title: `Time, ${zone()}`, width: 8.5, cell: ({ atMs }) => <span class="time">{timeOfDay(atMs)}</span> },
              { title: 'Client', style: 'extra', cell: ({ clientId }) => clientId ?? NONE },
              {
                title: 'Request',
                cell: ({ api, version }) => (
                  <>
                    {api} <span class="muted">v{version}</span>
                  </>
                ),
              },
              {
                title: 'Result',
                cell: ({ errors, tookMs, isClosed }) =>
                  errors.length > 0 || isClosed ? (
                    <Badge tone="bad">{isClosed ? 'connection closed' : errors.join(', ')}</Badge>
                  ) : (
                    <span class="muted">{tookMs === null ? 'waiting' : 'OK'}</span>
                  ),
              },
              {
                title: 'Took',
                width: 6,
                style: 'number extra',
                cell: ({ tookMs }) => (tookMs === null ? NONE : duration(tookMs)),
              },
            ]}
            empty={
              <Empty title={shown.current.length === 0 ? 'No requests' : 'None of the kept requests matches'}>
                The requests of clients appear here as they arrive.
              </Empty>
            }
          />
          <div class="more">The broker keeps the last requests, now {count(shown.current.length)}.</div>
        </Card>
        {open !== undefined && <RequestPanel id={Number(open)} />}
      </div>
    </>
  );
}

const RequestPanel = ({ id }: { readonly id: number }): JSX.Element => (
  <section class="card panel" aria-label="Request and response">
    <div class="card-head">
      <h2>Request</h2>
      <Button kind="icon" icon="close" label="Close" onClick={() => replaceQuery({ request: undefined })} />
    </div>
    <Loaded from={useCall('request', { id })}>
      {({ request, answer }) => (
        <div class="panel-body">
          <Code label="Request" text={indented(request)} isJson />
          <h3>Response</h3>
          <Code label="Response" text={indented(answer)} isJson />
        </div>
      )}
    </Loaded>
  </section>
);
