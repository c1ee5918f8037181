/** A form whose fields ask the server for a plan, and whose button confirms the plan that it shows. */
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Plan, PlanCalls } from '../../api.ts';
import { call, failureOf, LIVE_MS, useCall, type Output } from '../calls.ts';
import { Form, openDialog, type Values } from './dialog.tsx';
import { Notice, sentence, Skeleton } from './states.tsx';

type Input<Name extends keyof PlanCalls> = PlanCalls[Name]['input'];

interface PlanFormProps<Name extends keyof PlanCalls> {
  readonly name: Name;
  /** Undefined while a field is incomplete. */
  readonly request: (values: Values) => Input<Name> | undefined;
  readonly action: string;
  readonly isWaiting?: boolean;
  readonly onDone?: (() => void) | undefined;
  readonly children: (plan: Output<Name> | undefined) => ComponentChildren;
}

export function PlanForm<Name extends keyof PlanCalls>(props: PlanFormProps<Name>): JSX.Element {
  const { name, request, action, isWaiting = false, onDone, children } = props;
  const [input, setInput] = useState<Input<Name>>();
  const [version, setVersion] = useState(0);
  const { data, failure } = useCall(name, input, undefined, version);
  const [replaced, setReplaced] = useState<{ readonly of: Plan | undefined; readonly by: Plan }>();
  const unanswered = useRef<Plan>(undefined);
  const isReplaced = data !== undefined && replaced?.of === data;
  const plan = (isReplaced ? replaced.by : data) as (Output<Name> & Plan) | undefined;
  // Only a plan that cannot be confirmed is renewed, so that none changes while the user reads it.
  useEffect(() => {
    const timer = plan?.obstacle === undefined ? undefined : setTimeout(() => setVersion(version + 1), LIVE_MS);
    return () => clearTimeout(timer);
  }, [plan]);
  const confirm = async (): Promise<string | undefined> => {
    const result = await call('confirm', { planId: plan?.planId ?? '' }).catch((error: Error) => {
      // The change may have been made. A new preview would offer it again, such as a second shift.
      if (failureOf(error).kind === 'gone') unanswered.current = plan;
      if (unanswered.current !== plan) {
        setVersion(version + 1);
        throw error;
      }
      throw new Error(`${sentence(error.message)} The change may have been made. This button does not make it twice.`);
    });
    if ('plan' in result) return void setReplaced({ of: data, by: result.plan });
    onDone?.();
    return result.done;
  };
  const follow = (values: Values): void => {
    const next = request(values);
    if (JSON.stringify(next) !== JSON.stringify(input)) setInput(next);
  };
  return (
    <Form
      action={action}
      isDangerous={plan?.losesRecords ?? false}
      isBlocked={plan === undefined || plan.obstacle !== undefined || isWaiting}
      run={confirm}
      onValues={follow}
    >
      {children(plan)}
      {isReplaced && (
        <Notice tone="bad">
          The cluster has changed since the preview, so nothing was done. This is the new preview.
        </Notice>
      )}
      {input !== undefined && (plan ?? failure) === undefined && <Skeleton />}
      {failure && <Notice tone="bad">{sentence(failure.message)}</Notice>}
      {plan?.obstacle !== undefined && <Notice>{plan.obstacle}</Notice>}
      {plan !== undefined && plan.effects.length > 0 && (
        <ul class="loss" aria-label="Effects">
          {plan.effects.map((effect) => (
            <li key={effect}>{plan.losesRecords ? <strong>{effect}</strong> : effect}</li>
          ))}
        </ul>
      )}
    </Form>
  );
}

/** Asks before a change that has no fields. */
export const confirmPlan = <Name extends keyof PlanCalls>(
  action: string,
  [name, input]: readonly [Name, Input<Name>],
  text: ComponentChildren,
  onDone?: () => void,
): void =>
  openDialog(
    action,
    <PlanForm name={name} request={() => input} action={action} onDone={onDone}>
      {() => <div class="question">{text}</div>}
    </PlanForm>,
  );
