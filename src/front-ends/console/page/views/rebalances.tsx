import type { JSX } from 'preact';
import type { GroupChange } from '../../api.ts';
import { LIVE_MS, useCall } from '../calls.ts';
import { duration, timeOfDay, zonedSecond } from '../format.ts';
import { Card, GroupState, toneOfState } from '../parts/layout.tsx';
import { Empty, Loaded, sentence } from '../parts/states.tsx';

const MAX_SHOWN = 100;

type Rebalance = readonly [GroupChange, ...GroupChange[]];

const isSettled = ({ to }: GroupChange): boolean => toneOfState(to) !== 'warn';

/** The start of a UUID is enough to tell members apart. */
const reasonText = (reason: string): string =>
  sentence(
    reason
      .replaceAll('; client reason: not provided', '')
      .replace(/(?<=-[\da-f]{8})(-[\da-f]{4}){3}-[\da-f]{12}/g, '…'),
  );

/** A rebalance has the changes up to the next settled state. */
function rebalancesIn(changes: readonly GroupChange[]): Rebalance[] {
  const all: [GroupChange, ...GroupChange[]][] = [];
  for (const change of changes) {
    const open = all.at(-1);
    if (open === undefined || isSettled(open.at(-1) ?? change)) all.push([change]);
    else open.push(change);
  }
  return all;
}

export const Rebalances = ({ group }: { readonly group: string }): JSX.Element => (
  <Card>
    <Loaded from={useCall('rebalances', { group }, LIVE_MS)}>
      {(changes) =>
        changes.length === 0 ? (
          <Empty title="No rebalance is remembered" icon="groups">
            A broker keeps the last 2,000 changes of its groups, until it stops.
          </Empty>
        ) : (
          <ol class="timeline" aria-label="Rebalances">
            {rebalancesIn(changes)
              .slice(-MAX_SHOWN)
              .reverse()
              .map((steps) => (
                <Entry key={`${steps[0].atMs} ${steps[0].generation}`} steps={steps} />
              ))}
          </ol>
        )
      }
    </Loaded>
  </Card>
);

function Entry({ steps }: { readonly steps: Rebalance }): JSX.Element {
  const [first, last] = [steps[0], steps.at(-1) ?? steps[0]];
  const isTimeout = / timeout of /.test(first.reason);
  return (
    <li>
      <span class={`dot ${isTimeout ? 'bad' : toneOfState(last.to)}`} />
      <div>
        <strong>{reasonText(first.reason)}</strong>
        <div class="facts">
          <span>{zonedSecond(first.atMs)}</span>
          <span>generation {last.generation}</span>
          <span>{isSettled(last) ? `took ${duration(last.atMs - first.atMs)}` : 'in progress'}</span>
        </div>
        <ol>
          {steps.map(({ atMs, to, reason }, at) => (
            <li key={at}>
              <span class="muted">{timeOfDay(atMs)}</span>
              <span>
                <GroupState state={to} />
              </span>
              <span>{at > 0 ? reasonText(reason) : 'The rebalance began'}</span>
            </li>
          ))}
        </ol>
      </div>
    </li>
  );
}
