import type { JSX } from 'preact';
import { isDeletingConfig } from '../../../../config/admin/deleting-configs.ts';
import type { ConfigOwner, ConfigRow, SameTopic } from '../../api.ts';
import { call, SLOW_MS, useAllowed, useCall } from '../calls.ts';
import { bytes, duration, NONE } from '../format.ts';
import { confirm, Field, Form, openDialog } from '../parts/dialog.tsx';
import { Badge, Button, Card, Filter, Toggle, useFilter } from '../parts/layout.tsx';
import { Empty, Loaded, Notice } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { useRoute } from '../route.ts';
import { useTopicUse } from './topic-loss.tsx';

/** Such as `7 d` for 604800000 ms. */
function meaningOf({ name, value }: ConfigRow): string {
  if (!/\.(ms|bytes)$/.test(name)) return '';
  if (value === '9223372036854775807' || (value === '-1' && name.includes('retention'))) return 'no limit';
  if (!/^\d{4,}$/.test(value ?? '')) return '';
  return name.endsWith('.ms') ? duration(Number(value)) : bytes(Number(value));
}

const TopicUse = ({ topic }: { readonly topic: string }): JSX.Element => (
  <>
    <Notice>A change of this config can delete records of the topic for good.</Notice>
    {useTopicUse(topic).facts}
  </>
);

const lossBy = ({ type, name }: ConfigOwner, config: string): JSX.Element | false =>
  type === 'topic' && isDeletingConfig(config) && <TopicUse topic={name} />;

function openEdit(
  owner: ConfigOwner & SameTopic,
  { name: config, value, documentation, isSensitive }: ConfigRow,
): void {
  openDialog(
    config,
    <Form
      action="Save"
      run={({ text }) => call('setConfig', { ...owner, config, value: text('value') }).then(() => `Changed ${config}.`)}
    >
      <Field
        label="Value"
        name="value"
        type={isSensitive ? 'password' : 'text'}
        initial={value ?? ''}
        hint={documentation}
      />
      {lossBy(owner, config)}
    </Form>,
  );
}

const openRevert = (owner: ConfigOwner & SameTopic, { name: config }: ConfigRow): void =>
  confirm(
    'Use the default',
    <>
      The {owner.type} will inherit <code>{config}</code> again.
      {lossBy(owner, config)}
    </>,
    () => call('setConfig', { ...owner, config, value: null }).then(() => `Removed ${config}.`),
  );

export function Configs(owner: ConfigOwner & SameTopic): JSX.Element {
  const { type, name } = owner;
  const configs = useCall('configs', { type, name }, SLOW_MS);
  const mayChange = useAllowed(type === 'broker' ? 'cluster' : type, name)('setConfig');
  const [matches, isChangedOnly] = [useFilter(), useRoute().query['changed'] !== undefined];
  return (
    <>
      <div class="toolbar">
        <Filter label="Filter configs" />
        <Toggle name="changed" label="Hide defaults" />
      </div>
      <Card>
        <Loaded from={configs}>
          {(rows) => (
            <Table
              label="Configs"
              rows={rows
                .filter((each) => matches(each.name) && !(isChangedOnly && each.source === 'default'))
                .sort((one, other) => Number(other.isOwn) - Number(one.isOwn))}
              keyOf={(each) => each.name}
              columns={[
                {
                  title: 'Config',
                  cell: (each) => (
                    <code title={each.documentation}>
                      {each.name.split(/(?<=\.)/).flatMap((part) => [part, <wbr />])}
                    </code>
                  ),
                  sort: (each) => each.name,
                },
                {
                  title: 'Value',
                  cell: (each) => (
                    <>
                      <code>{each.isSensitive ? '••••••' : each.value || NONE}</code>{' '}
                      {meaningOf(each) !== '' && <Badge>{meaningOf(each)}</Badge>}
                    </>
                  ),
                },
                {
                  title: 'Set by',
                  width: 7,
                  style: 'extra',
                  sort: ({ source }) => source,
                  cell: ({ source, isOwn }) =>
                    source === 'default' ? (
                      <span class="muted">default</span>
                    ) : (
                      <Badge tone={isOwn ? 'info' : 'plain'}>{source}</Badge>
                    ),
                },
                {
                  title: 'Actions',
                  width: 5.5,
                  style: 'actions',
                  cell: (each) => (
                    <>
                      {mayChange && each.isOwn && !each.isReadOnly && (
                        <Button
                          kind="icon"
                          icon="refresh"
                          label={`Use the default of ${each.name}`}
                          onClick={() => openRevert(owner, each)}
                        />
                      )}
                      {mayChange && !each.isReadOnly && (
                        <Button
                          kind="icon"
                          icon="edit"
                          label={`Edit ${each.name}`}
                          onClick={() => openEdit(owner, each)}
                        />
                      )}
                    </>
                  ),
                },
              ]}
              empty={<Empty title="No config matches" icon="search" />}
            />
          )}
        </Loaded>
      </Card>
    </>
  );
}
