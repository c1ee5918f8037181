import type { JSX } from 'preact';
import type { Transaction } from '../../api.ts';
import { call, LIVE_MS, useCall } from '../calls.ts';
import { counted, digits, duration, NONE, time, words } from '../format.ts';
import { confirm } from '../parts/dialog.tsx';
import { Badge, Button, Card, Page } from '../parts/layout.tsx';
import { Empty, Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { link } from '../route.ts';

const MAX_SHOWN = 50;

const openAbort = (id: string): void =>
  confirm(
    'Abort transaction',
    <>
      The records of <code>{id}</code> will be aborted, and its producer will be fenced.
    </>,
    () => call('abortTransaction', { id }).then(() => `Aborted ${id}.`),
  );

export function TransactionsPage(): JSX.Element {
  const transactions = useCall('transactions', {}, LIVE_MS);
  const open = transactions.data?.length;
  return (
    <Page
      title="Transactions"
      facts={
        open !== undefined &&
        counted(open, 'open transaction') + (open > MAX_SHOWN ? `; these are the oldest ${MAX_SHOWN}` : '')
      }
    >
      <Loaded from={transactions}>
        {(all) =>
          all.length === 0 ? (
            <Card>
              <Empty title="No open transactions" icon="transactions">
                No transaction holds back read_committed consumers.
              </Empty>
            </Card>
          ) : (
            all
              .toSorted((one, other) => (one.startMs ?? 0) - (other.startMs ?? 0))
              .slice(0, MAX_SHOWN)
              .map((each) => <Open key={each.id} {...each} />)
          )
        }
      </Loaded>
    </Page>
  );
}

const Open = ({ id, state, producerId, epoch, startMs, timeoutMs, blocks }: Transaction): JSX.Element => (
  <Card
    title={id}
    aside={<Button kind="danger" label="Abort" disabled={state !== 'Ongoing'} onClick={() => openAbort(id)} />}
  >
    <div class="facts inset">
      <Badge tone="warn">{words(state)}</Badge>
      {startMs !== null && <span>since {time(startMs).slice(0, -4)}</span>}
      <span>timeout {duration(timeoutMs)}</span>
      <span>
        producer {producerId}, epoch {epoch}
      </span>
    </div>
    <Table
      label={`Partitions that ${id} blocks`}
      rows={blocks}
      keyOf={({ topic, partition }) => `${topic}-${partition}`}
      href={({ topic, partition, offset }) =>
        link(['topics', topic], { partition: String(partition), from: 'offset', at: String(Math.max(0, offset)) })
      }
      columns={[
        { title: 'Blocks', cell: ({ topic, partition }) => `${topic}-${partition}` },
        { title: 'Groups that read it', style: 'extra', cell: ({ groups }) => groups.join(', ') || NONE },
        { title: 'From offset', figure: ({ offset }) => (offset < 0 ? null : offset), format: digits },
        { title: 'Held back', figure: ({ records }) => records },
      ]}
      empty={<Empty title="It has no partitions yet" />}
    />
  </Card>
);
