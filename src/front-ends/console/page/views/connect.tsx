import type { JSX } from 'preact';
import type { ConnectorRow, ConnectorState } from '../../api.ts';
import { call, failureOf, LIVE_MS, refresh, SLOW_MS, useAllowed, useCall, type Output } from '../calls.ts';
import { counted, indented } from '../format.ts';
import { Code } from '../parts/code.tsx';
import { confirm, Field, Form, openDialog } from '../parts/dialog.tsx';
import { Badge, Button, Card, Filter, Page, Tabs, useFilter, type Tone } from '../parts/layout.tsx';
import { Empty, Loaded, Notice, sentence } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { toast } from '../parts/toast.tsx';
import { go, link } from '../route.ts';
import { openConnector } from './connector-form.tsx';

type Connector = Output<'connector'>;

const TABS = { tasks: 'Tasks', config: 'Config', offsets: 'Offsets' };
const TONES: Readonly<Record<string, Tone>> = { RUNNING: 'good', FAILED: 'bad', PAUSED: 'plain', STOPPED: 'plain' };

const State = ({ state }: Pick<ConnectorState, 'state'>): JSX.Element => (
  <Badge tone={TONES[state] ?? 'warn'}>{state.charAt(0) + state.slice(1).toLowerCase()}</Badge>
);

/** A connector counts as running also if all its tasks have failed, or if it has none. */
function Health({ state, tasks }: ConnectorRow): JSX.Element {
  const failed = tasks.filter((task) => task.state === 'FAILED').length;
  if (failed > 0) return <Badge tone="bad">{counted(failed, 'task')} failed</Badge>;
  if (state !== 'RUNNING') return <State state={state} />;
  return tasks.length === 0 ? (
    <Badge tone="warn">No tasks</Badge>
  ) : (
    <State state={tasks.find((task) => task.state !== state)?.state ?? state} />
  );
}

/** The last cause in a stack trace of Java. */
const causeOf = (trace: string | null | undefined): string =>
  trace
    ?.match(/^Caused by: .*/gm)
    ?.at(-1)
    ?.slice('Caused by: '.length) ??
  trace?.split('\n')[0] ??
  '';

export function ConnectorsPage(): JSX.Element {
  const connectors = useCall('connectors', {}, LIVE_MS);
  const may = useAllowed('cluster');
  const matches = useFilter();
  return (
    <Page
      title="Connect"
      facts={connectors.data && counted(connectors.data.length, 'connector')}
      actions={
        connectors.data &&
        may('saveConnector') && (
          <Button kind="primary" icon="plus" label="New connector" onClick={() => openConnector()} />
        )
      }
    >
      <div class="toolbar">
        <Filter label="Filter connectors" />
      </div>
      <Card>
        <Loaded from={connectors}>
          {(all) => (
            <Table
              label="Connectors"
              rows={all.filter((each) => matches(each.name, each.class, each.type))}
              keyOf={({ name }) => name}
              href={({ name }) => link(['connect', name])}
              columns={[
                { title: 'Connector', cell: ({ name }) => name, sort: ({ name }) => name },
                { title: 'State', cell: (each) => <Health {...each} />, width: 8 },
                {
                  title: 'Type',
                  cell: ({ type }) => <Badge>{type}</Badge>,
                  sort: ({ type }) => type,
                  width: 6,
                  style: 'extra',
                },
                { title: 'Class', cell: (each) => each.class.split('.').at(-1), style: 'extra' },
                { title: 'Tasks', figure: ({ tasks }) => tasks.length, width: 5, style: 'number extra' },
                {
                  title: 'Error',
                  style: 'extra',
                  cell: ({ trace, tasks }) => (
                    <span class="error-name">
                      {causeOf(trace ?? tasks.find((task) => task.trace !== null)?.trace).replace(/^[a-z.]+\./, '')}
                    </span>
                  ),
                },
              ]}
              empty={
                <Empty
                  title={all.length > 0 ? 'No connector matches' : 'The worker has no connectors'}
                  icon="connect"
                />
              }
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}

function control(name: string, action: 'pause' | 'resume' | 'stop' | 'restart', task?: number): void {
  const what = task === undefined ? name : `task ${task}`;
  call('controlConnector', { name, action, ...(task !== undefined && { task }) }).then(
    () => {
      toast(`Asked the worker to ${action} ${what}.`);
      refresh();
    },
    (error) => toast(sentence(failureOf(error).message)),
  );
}

function openDelete({ name, tasks, config }: Connector): void {
  const topics = config['topics'] ?? config['topics.regex'] ?? config['topic'];
  confirm(
    'Delete connector',
    <>
      <code>{name}</code> will be deleted with its config and secrets. This stops {counted(tasks.length, 'task')}
      {topics && ` on ${topics}`}. Its offsets and topics stay.
    </>,
    async () => {
      await call('deleteConnector', { name });
      go(link(['connect']));
      return `Deleted ${name}.`;
    },
  );
}

export function ConnectorPage({ name, tab }: { readonly name: string; readonly tab: string }): JSX.Element {
  const loading = useCall('connector', { name }, LIVE_MS);
  const mayChange = useAllowed('cluster')('saveConnector');
  const { data: connector, failure } = loading;
  const facts = connector && (
    <>
      {failure === undefined && <Health {...connector} />}
      <span>{connector.type}</span>
      <span>{connector.class}</span>
    </>
  );
  const isHalted = connector?.state === 'PAUSED' || connector?.state === 'STOPPED';
  const actions = connector && mayChange && (
    <>
      <Button label={isHalted ? 'Resume' : 'Pause'} onClick={() => control(name, isHalted ? 'resume' : 'pause')} />
      {connector.state !== 'STOPPED' && <Button label="Stop" onClick={() => control(name, 'stop')} />}
      <Button label="Restart" onClick={() => control(name, 'restart')} />
      <Button label="Delete" kind="danger" onClick={() => openDelete(connector)} />
      <Button label="Edit" kind="primary" icon="edit" onClick={() => openConnector(connector)} />
    </>
  );
  return (
    <Page title={name} parent={['Connect', link(['connect'])]} facts={facts ?? '\u00a0'} actions={actions}>
      <Tabs base={['connect', name]} tabs={TABS} current={tab} />
      <Loaded from={loading}>
        {(data) =>
          tab === 'config' ? (
            <Card title="Config">
              <Code label="Config" text={JSON.stringify(data.config, null, 2)} isJson />
            </Card>
          ) : tab === 'offsets' ? (
            // Tasks commit when they stop, so a new state discards the loaded offsets.
            <Offsets key={data.state} connector={data} mayChange={mayChange} />
          ) : (
            <Tasks connector={data} mayChange={mayChange} />
          )
        }
      </Loaded>
    </Page>
  );
}

interface TabProps {
  readonly connector: Connector;
  readonly mayChange: boolean;
}

const Trace = ({ title, trace }: { readonly title: string; readonly trace: string | null }): JSX.Element | null =>
  trace === null ? null : (
    <Card title={title}>
      <Notice tone="bad">{causeOf(trace)}</Notice>
      <Code label={title} text={trace} />
    </Card>
  );

const Tasks = ({ connector: { name, tasks, trace }, mayChange }: TabProps): JSX.Element => (
  <>
    <Card>
      <Table
        label="Tasks"
        rows={tasks}
        keyOf={({ id }) => id}
        columns={[
          { title: 'Task', cell: ({ id }) => id, width: 5 },
          { title: 'State', cell: (task) => <State {...task} />, width: 8 },
          { title: 'Worker', cell: ({ worker }) => <code>{worker}</code> },
          {
            title: 'Actions',
            width: 3.5,
            style: 'actions',
            cell: ({ id }) =>
              mayChange && (
                <Button
                  kind="icon"
                  icon="refresh"
                  label={`Restart task ${id}`}
                  onClick={() => control(name, 'restart', id)}
                />
              ),
          },
        ]}
        empty={<Empty title="The connector has no tasks" icon="connect" />}
      />
    </Card>
    <Trace title="Error of the connector" trace={trace} />
    {tasks.map((task) => (
      <Trace key={task.id} title={`Error of task ${task.id}`} trace={task.trace} />
    ))}
  </>
);

const openOffsets = (name: string, json: string): void =>
  openDialog(
    'Edit offsets',
    <Form
      action="Save"
      isDangerous
      run={({ text }) =>
        call('setConnectorOffsets', { name, json: text('json'), shown: json }).then(() => 'Changed the offsets.')
      }
    >
      <Field
        label="Offsets"
        name="json"
        rows={16}
        initial={indented(json)}
        hint="Only the entries that you change are written. The offset null deletes that of a partition."
      />
    </Form>,
    'wide',
  );

const openResetOffsets = (name: string, { count, json }: Output<'connectorOffsets'>): void =>
  confirm(
    'Reset offsets',
    <>
      <code>{name}</code> will lose {counted(count, 'offset')}, and start like a new connector. It may copy all its data
      again.
      <Code label="Offsets" text={indented(json)} isJson />
    </>,
    () => call('setConnectorOffsets', { name, json: null }).then(() => 'Deleted the offsets.'),
  );

function Offsets({ connector: { name, state }, mayChange }: TabProps): JSX.Element {
  const offsets = useCall('connectorOffsets', { name }, SLOW_MS);
  const { data } = offsets;
  const actions =
    state !== 'STOPPED' ? (
      <span class="muted">Stop the connector to change them.</span>
    ) : (
      data && (
        <div class="actions">
          <Button label="Reset offsets" kind="danger" onClick={() => openResetOffsets(name, data)} />
          <Button label="Edit offsets" onClick={() => openOffsets(name, data.json)} />
        </div>
      )
    );
  return (
    <Card title="Offsets" aside={mayChange && actions}>
      <Loaded from={offsets}>
        {({ count, json }) =>
          count === 0 ? (
            <Empty title="The connector has no offsets" />
          ) : (
            <Code label="Offsets" text={indented(json)} isJson />
          )
        }
      </Loaded>
    </Card>
  );
}
