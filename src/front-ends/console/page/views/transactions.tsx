import type { JSX } from 'preact';
import type { Transaction } from '../../api.ts';
import { LIVE_MS, useAllowed, useCall } from '../calls.ts';
import { counted, digits, duration, NONE, words, zonedSecond } from '../format.ts';
import { GapNotice, None, useGap } from '../parts/gap.tsx';
import { Badge, Button, Card, Page } from '../parts/layout.tsx';
import { confirmPlan } from '../parts/plan-form.tsx';
import { Empty, Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { link } from '../route.ts';

const MAX_SHOWN = 50;

const openAbort = (id: string, startMs: number | undefined, blocks: Transaction['blocks']): void =>
  confirmPlan(
    'Abort transaction',
    ['planAbort', { id, startMs }],
    <>
      The records of <code>{id}</code> will be aborted, and its producer will be fenced. This cannot be undone.
      <ul class="loss">
        {blocks
          .filter(({ groups }) => groups.length > 0)
          .slice(0, MAX_SHOWN)
          .map(({ topic, partition, groups }) => (
            <li key={`${topic}-${partition}`}>
              <code>
                {topic}-{partition}
              </code>{' '}
              is read by {groups.join(', ')}.
            </li>
          ))}
      </ul>
    </>,
  );

export function TransactionsPage(): JSX.Element {
  const transactions = useCall('transactions', {}, LIVE_MS);
  const gap = useGap('transactionsGap');
  const open = transactions.data?.length;
  return (
    <Page
      title="Transactions"
      facts={
        open !== undefined &&
        counted(open, gap === null ? 'open transaction' : 'visible open transaction') +
          (open > MAX_SHOWN ? `; these are the oldest ${MAX_SHOWN}` : '')
      }
    >
      <GapNotice gap={gap} />
      <Loaded from={transactions}>
        {(all) =>
          all.length === 0 ? (
            <Card>
              <None gap={gap} what="open transactions" title="No open transactions" icon="transactions">
                No coordinator has one. The page of a group also finds a transaction that hangs in a partition.
              </None>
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
    aside={
      useAllowed('transaction', id)('planAbort') && (
        <Button
          kind="danger"
          label="Abort"
          disabled={state !== 'Ongoing'}
          onClick={() => openAbort(id, startMs ?? undefined, blocks)}
        />
      )
    }
  >
    <div class="facts inset">
      <Badge tone="warn">{words(state)}</Badge>
      {startMs !== null && <span>since {zonedSecond(startMs)}</span>}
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
        { title: 'Held offsets', figure: ({ records }) => records },
      ]}
      empty={<Empty title="It has no partitions that you may see" />}
    />
  </Card>
);
