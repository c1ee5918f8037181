import type { JSX } from 'preact';
import type { Diagnosis, Group, RecordPlace } from '../../api.ts';
import type { Loading } from '../calls.ts';
import { GapNotice, type Gap } from '../parts/gap.tsx';
import { Badge, Button, Card, type Tone } from '../parts/layout.tsx';
import { Loaded, Notice, sentence } from '../parts/states.tsx';
import { link } from '../route.ts';
import { openSkip } from './skip.tsx';

const MAX_CAUSES = 10;
const TONES: Readonly<Record<string, Tone>> = {
  'caught up': 'good',
  'keeping up': 'good',
  'catching up': 'info',
  steady: 'warn',
  standing: 'warn',
  'falling behind': 'bad',
};

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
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
  // With hidden topics, the trend is only that of the others.
  const trend = diagnosis.failure === undefined && gap === null ? diagnosis.data?.trend : undefined;
  return (
    <Card
      title="Diagnosis"
      aside={trend && trend !== 'unknown' && <Badge tone={TONES[trend] ?? 'plain'}>{capital(trend)}</Badge>}
    >
      <Loaded from={diagnosis}>
        {({ summary, causes, unchecked }) => (
          <>
            <p class="inset">{summary}</p>
            {causes.slice(0, MAX_CAUSES).map(({ kind, text, record }, at) => (
              <div key={at} class="cause">
                <Badge tone="warn">{capital(kind)}</Badge>
                <p>{text}</p>
                <div class="actions">
                  {record && <a href={recordLink(record)}>Open the record</a>}
                  {kind === 'open transaction' && <a href={link(['transactions'])}>Transactions</a>}
                  {kind === 'rebalance loop' && <a href={link(['groups', group.id, 'rebalances'])}>Rebalances</a>}
                  {record && kind === 'stuck' && mayReset && group.kind !== 'share' && (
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
