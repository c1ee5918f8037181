import type { JSX } from 'preact';
import type { ConfigOwner, ConfigRow, Plan, SameTopic } from '../../api.ts';
import { SLOW_MS, useAllowed, useCall } from '../calls.ts';
import { bytes, duration, NONE } from '../format.ts';
import { Field, openDialog } from '../parts/dialog.tsx';
import { Badge, Button, Card, Filter, Toggle, useFilter } from '../parts/layout.tsx';
import { PlanForm } from '../parts/plan-form.tsx';
import { Empty, Loaded } from '../parts/states.tsx';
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

/** A retention is edited as a duration. */
function typedForm(name: string, value: string | null): string {
  if (!/retention.*\.ms$/.test(name) || value === null) return value ?? '';
  return value === '-1' ? 'forever' : /^\d{4,15}$/.test(value) ? duration(Number(value), true) : value;
}

const TopicUse = ({ topic }: { readonly topic: string }): JSX.Element => useTopicUse(topic).facts;

const readersOf = ({ type, name }: ConfigOwner, plan: Plan | undefined): JSX.Element | false =>
  type === 'topic' && plan?.losesRecords === true && <TopicUse topic={name} />;

const openEdit = (
  owner: ConfigOwner & SameTopic,
  { name: config, value, documentation, isSensitive }: ConfigRow,
): void =>
  openDialog(
    config,
    <PlanForm name="planConfig" request={({ text }) => ({ ...owner, config, value: text('value') })} action="Save">
      {(plan) => (
        <>
          <Field
            label="Value"
            name="value"
            type={isSensitive ? 'password' : 'text'}
            initial={typedForm(config, value)}
            hint={
              config.endsWith('.ms')
                ? `${documentation} Type milliseconds, or a duration such as 7 d or 90 min.`
                : documentation
            }
          />
          {readersOf(owner, plan)}
        </>
      )}
    </PlanForm>,
  );

const openRevert = (owner: ConfigOwner & SameTopic, { name: config }: ConfigRow): void =>
  openDialog(
    'Use the default',
    <PlanForm name="planConfig" request={() => ({ ...owner, config, value: null })} action="Use the default">
      {(plan) => (
        <>
          <p>
            The {owner.type} will inherit <code>{config}</code> again.
          </p>
          {readersOf(owner, plan)}
        </>
      )}
    </PlanForm>,
  );

export function Configs(owner: ConfigOwner & SameTopic): JSX.Element {
  const { type, name } = owner;
  const configs = useCall('configs', { type, name }, SLOW_MS);
  const mayChange = useAllowed(type === 'broker' ? 'cluster' : type, name)('planConfig');
  const matches = useFilter();
  const isChangedOnly = useRoute().query['changed'] !== undefined;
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
