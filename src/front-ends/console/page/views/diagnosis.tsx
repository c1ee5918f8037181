import type { JSX } from 'preact';
import type { Diagnosis, Group, RecordPlace } from '../../api.ts';
import type { Loading } from '../calls.ts';
import { capital } from '../format.ts';
import { GapNotice, type Gap } from '../parts/gap.tsx';
import { Badge, Button, Card } from '../parts/layout.tsx';
import { Loaded, Notice, sentence } from '../parts/states.tsx';
import { link } from '../route.ts';
import { openSkip } from './skip.tsx';

const MAX_CAUSES = 10;
/** The causes that a record can have on which the consumer hangs or crashes. */
const SKIPPABLE = new Set(['stuck', 'no commit', 'no members', 'rebalance loop']);

const recordLink = ({ topic, partition, offset }: RecordPlace): string =>
  link(['topics', topic], {
    partition: String(partition),
    from: 'offset',
    at: String(offset),
    record: `${partition}-${offset}`,
  });

interface Props {
  readonly group: Group;
  readonly diagnosis: Loading<Diagnosis>;
  readonly mayReset: boolean;
  /** That of the topics. */
  readonly gap: Gap;
}

/** How far a group is behind, whether it is catching up, and why not. */
export function DiagnosisCard({ group, diagnosis, mayReset, gap }: Props): JSX.Element {
  return (
    <Card title="Diagnosis">
      <Loaded from={diagnosis}>
        {({ summary, severity, causes, unchecked }) => (
          <>
            <p class="inset">{summary}</p>
            {causes.slice(0, MAX_CAUSES).map(({ kind, text, record }, at) => (
              <div key={at} class="cause">
                <Badge tone={severity === 'trouble' ? 'bad' : 'warn'}>{capital(kind)}</Badge>
                <p>{text}</p>
                <div class="actions">
                  {record && <a href={recordLink(record)}>Open the record</a>}
                  {kind === 'open transaction' && <a href={link(['transactions'])}>Transactions</a>}
                  {kind === 'rebalance loop' && <a href={link(['groups', group.id, 'rebalances'])}>Rebalances</a>}
                  {SKIPPABLE.has(kind) && mayReset && group.kind !== 'share' && (
                    <Button label="Skip a record" onClick={() => openSkip(group, record)} />
                  )}
                </div>
              </div>
            ))}
            {causes.length > MAX_CAUSES && (
              <div class="more">ottla groups describe lists {causes.length - MAX_CAUSES} more causes.</div>
            )}
            {unchecked.map((text) => (
              <Notice key={text}>{sentence(text)}</Notice>
            ))}
            <GapNotice gap={gap} />
          </>
        )}
      </Loaded>
    </Card>
  );
}
