import { sendBack } from '../../../../operations/admin/index.ts';
import type { ConsumedRecord } from '../../../../client/index.ts';
import type { Resending } from '../../api.ts';
import type { Handlers } from '../call.ts';
import type { Input } from '../inputs.ts';
import { stateOf } from '../internal-topics.ts';
import { scanOf, stepThroughCommitted } from '../scan.ts';
import type { Session } from '../session.ts';

/** One step of the preview, or one of the sending. */
async function resend(session: Session, input: Input<'resend'>, sends: boolean): Promise<Resending> {
  const client = session.actionClient;
  const { topic, to, again, runId, places, incarnation } = input;
  const originals = runId === undefined ? new Set<string>() : session.resentOrigins.take(runId);
  const chosen = places && new Map(places.map((each) => [`${each.partition} ${each.offset}`, each.timestampMs]));
  const isChosen = ({ partition, offset }: ConsumedRecord): boolean => chosen?.has(`${partition} ${offset}`) !== false;
  const objection = ({ partition, offset, timestampMs }: ConsumedRecord): string | undefined =>
    (chosen?.get(`${partition} ${offset}`) ?? timestampMs) === timestampMs
      ? undefined
      : 'another record has replaced the selected one';
  const scan = await scanOf(session, input, client);
  let step = scan.step([]);
  const request = {
    source: `${topic} ${step.incarnation}`,
    sends,
    to,
    again,
    originals,
    isInternal: async (name: string) => (await stateOf(client, name)).contents !== undefined,
  };
  const result = await sendBack(client, request, async (take) => {
    if (incarnation !== undefined && incarnation !== step.incarnation)
      throw new Error('the topic was replaced after the preview');
    step = await stepThroughCommitted(scan, (letters) => take(letters.filter(isChosen), objection).then(() => true));
  });
  if (result.failure !== undefined) return { ...scan.step([]), ...result, runId: '' };
  return { ...step, ...result, runId: session.resentOrigins.keep(originals) };
}

export const deadLetterCalls: Handlers<'planResend' | 'resend'> = {
  planResend: (session, input) => resend(session, input, false),
  resend: (session, input) => session.resending.run(() => resend(session, input, true)),
};
