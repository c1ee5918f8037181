/** Sends dead letters back to the topics in their headers, or to one that the user chooses. */
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Range, SentBack, SendBackQuery } from '../../api.ts';
import { call, CallError, failureOf, useCall } from '../calls.ts';
import { counted } from '../format.ts';
import { Field, Form, openDialog } from '../parts/dialog.tsx';
import { Notice, sentence } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { toast } from '../parts/toast.tsx';
import { Selection } from './record-files.tsx';
import { offsetsIn } from './record-list.ts';

/** The sum of the steps so far. */
interface Tally extends Pick<
  SentBack,
  'sent' | 'skipped' | 'repeats' | 'gaps' | 'ranges' | 'rest' | 'incarnation' | 'runId'
> {
  readonly count: number;
}

function added(before: SentBack['sent'] = [], more: SentBack['sent']): SentBack['sent'] {
  const sums = new Map(before);
  for (const [name, count] of more) sums.set(name, (sums.get(name) ?? 0) + count);
  return [...sums];
}

const sumOf = (counts: SentBack['sent']): number => counts.reduce((sum, [, count]) => sum + count, 0);

/** A step that has begun is awaited also after `signal`, because its records count. */
async function inSteps(
  name: 'planSendBack' | 'sendBack',
  query: SendBackQuery,
  signal: AbortSignal,
  onStep: (tally: Tally) => void,
): Promise<void> {
  for (let tally: Tally | undefined; tally?.rest.length !== 0 && !signal.aborted;) {
    const step: SentBack = await call(name, {
      ...query,
      ...(tally && { rest: tally.rest, incarnation: tally.incarnation, runId: tally.runId }),
    });
    const sent = added(tally?.sent, step.sent);
    tally = {
      ...step,
      sent,
      skipped: added(tally?.skipped, step.skipped),
      repeats: added(tally?.repeats, step.repeats),
      gaps: [...new Set([...(tally?.gaps ?? []), ...step.gaps])],
      ranges: tally?.ranges ?? step.ranges,
      count: sumOf(sent),
    };
    onStep(tally);
    if (step.failure !== undefined) throw new Error(step.failure);
  }
}

function rangesAround(places: NonNullable<SendBackQuery['places']>): Range[] {
  const ranges = new Map<number, Range>();
  for (const { partition, offset } of places) {
    const known = ranges.get(partition) ?? { offset, end: 0 };
    ranges.set(partition, { partition, offset: Math.min(known.offset, offset), end: Math.max(known.end, offset + 1) });
  }
  return [...ranges.values()];
}

export const openSendBack = (query: SendBackQuery): void =>
  openDialog(
    'Send back',
    <SendBackDialog query={{ ...query, rest: query.places && rangesAround(query.places) }} />,
    'wide',
  );

const Progress = ({ label, tally }: { readonly label: string; readonly tally: Tally | undefined }): JSX.Element => (
  <progress aria-label={label} value={tally ? 1 - offsetsIn(tally.rest) / Math.max(1, offsetsIn(tally.ranges)) : 0} />
);

function SendBackDialog({ query: given }: { readonly query: SendBackQuery }): JSX.Element {
  const [to, setTo] = useState<string>();
  const query = { ...given, to };
  const topics = useCall('topics', {}).data?.filter(({ isInternal }) => !isInternal);
  const [closing] = useState(() => new AbortController());
  const [plan, setPlan] = useState<Tally>();
  const [again, setAgain] = useState(false);
  const [problem, setProblem] = useState<string>();
  // A second attempt would send the first records again.
  const [sending, setSending] = useState<{ readonly tally?: Tally }>();
  useEffect(() => () => closing.abort(), []);
  useEffect(() => {
    const planning = new AbortController();
    const show = (tally: Tally): void => void (planning.signal.aborted || setPlan(tally));
    inSteps('planSendBack', { ...query, again }, planning.signal, show).catch(
      (error) => void (planning.signal.aborted || setProblem(failureOf(error).message)),
    );
    return () => planning.abort();
  }, [again, to]);
  const isPlanned = plan?.rest.length === 0;
  const toggleAgain = (): void => {
    setPlan(undefined);
    setProblem(undefined);
    setAgain(!again);
  };
  const choose = (topic: string | undefined): void => {
    if (topic === to || sending !== undefined) return;
    setPlan(undefined);
    setProblem(undefined);
    setTo(topic);
  };
  const run = async (): Promise<string | undefined> => {
    if (plan === undefined) return undefined;
    let done: Tally | undefined;
    const sentText = (): string => `Sent ${done?.count ?? 0} of ${counted(plan.count, 'record')} back.`;
    // The ranges of the preview leave out the dead letters that arrive meanwhile, such as those that fail again.
    const previewed = { ...query, again, rest: plan.ranges, incarnation: plan.incarnation };
    let now = plan;
    await inSteps('planSendBack', previewed, closing.signal, (tally) => (now = tally));
    if (closing.signal.aborted) return undefined;
    if (JSON.stringify(now.sent.toSorted()) !== JSON.stringify(plan.sent.toSorted())) {
      setPlan(now);
      throw new Error('The cluster has changed since the preview, so nothing was done. This is the new preview.');
    }
    setSending({});
    await inSteps('sendBack', previewed, closing.signal, (tally) => setSending({ tally: (done = tally) })).catch(
      (error: Error) => {
        // Without a response, the result of the last step is unknown.
        throw new Error(
          `${sentText()} ${error instanceof CallError ? 'More may have arrived. ' : ''}${sentence(error.message)}`,
        );
      },
    );
    const refusals = (done?.skipped ?? [])
      .filter(([reason]) => !plan.skipped.some(([previewed]) => previewed === reason))
      .map(([reason, count]) => `Left out ${counted(count, 'record')}: ${reason}.`);
    if (closing.signal.aborted) toast(`Stopped. ${sentText()}`);
    else if (done?.count !== plan.count)
      throw new Error(
        [
          sentText(),
          ...(refusals.length > 0
            ? refusals
            : ['Since the preview, records have changed or were sent back by somebody else.']),
          ...(done?.gaps ?? []),
        ].join(' '),
      );
    return closing.signal.aborted ? undefined : sentText();
  };
  const chosen =
    query.places === undefined ? (
      <>
        All dead letters
        <Selection query={query} />
      </>
    ) : (
      'The selected dead letters'
    );
  const handled = plan === undefined ? 0 : plan.count + sumOf(plan.skipped) + (again ? 0 : sumOf(plan.repeats));
  const absent = isPlanned ? (query.places?.length ?? handled) - handled : 0;
  return (
    <Form
      action={`Send ${counted(plan?.count ?? 0, 'record')}`}
      isBlocked={!isPlanned || plan.count === 0 || sending !== undefined}
      canStop
      run={run}
      onInput={({ text }) => choose(text('to').trim() || undefined)}
    >
      <p>
        {chosen} go back to their original topic and partition, without the headers about the failure. Every group of
        that topic gets them again. They also stay in <code>{query.topic}</code>.
      </p>
      <Field
        label="Topic for records whose headers name none"
        name="to"
        suggestions={topics?.map(({ name }) => name)}
        hint="Their keys choose the partitions."
      />
      {plan !== undefined && plan.count > 0 && (
        <div class="card preview">
          <Table
            label="Preview"
            rows={plan.sent}
            keyOf={([topic]) => topic}
            columns={[
              { title: 'To the topic', cell: ([topic]) => topic },
              { title: 'Records', figure: ([, count]) => count },
            ]}
            empty={null}
          />
        </div>
      )}
      {plan?.skipped.map(([reason, count]) => (
        <Notice key={reason}>
          Leaves out {counted(count, 'record')}: {reason}.
        </Notice>
      ))}
      {plan?.repeats.map(([reason, count]) => (
        <Notice key={reason}>
          {again ? 'Includes' : 'Leaves out'} {counted(count, 'record')}: {reason}.
        </Notice>
      ))}
      {(again || (isPlanned && plan.repeats.length > 0)) && (
        <label class="check">
          <input type="checkbox" checked={again} disabled={sending !== undefined} onChange={toggleAgain} />
          Send these too, although they may arrive twice
        </label>
      )}
      {absent > 0 && <Notice>Leaves out {counted(absent, 'record')}: aborted, pending or deleted.</Notice>}
      {plan?.gaps.map((gap) => (
        <Notice key={gap}>{gap}.</Notice>
      ))}
      {problem !== undefined && <Notice tone="bad">{sentence(problem)}</Notice>}
      {!isPlanned && problem === undefined && <Progress label="Preview" tally={plan} />}
      {sending !== undefined && <Progress label="Sending" tally={sending.tally} />}
    </Form>
  );
}
