import { sendBack, type ConsumedRecord } from '../../../../client/index.ts';
import type { Resending } from '../../api.ts';
import type { Handlers } from '../call.ts';
import type { Fields } from '../fields.ts';
import { stateOf } from '../internal-topics.ts';
import { scanOf, stepThroughCommitted } from '../scan.ts';
import type { Session } from '../session.ts';

/** One step of the preview, or one of the sending. */
async function resend(session: Session, input: Fields, sends: boolean): Promise<Resending> {
  const client = session.actionClient;
  const originals = input.has('runId') ? session.resentOrigins.take(input.text('runId')) : new Set<string>();
  const chosen = input.has('places')
    ? new Map(
        input
          .list('places')
          .map((each) => [
            `${each.whole('partition')} ${each.whole('offset')}`,
            each.optionalWhole('timestampMs', -Infinity, Infinity),
          ]),
      )
    : undefined;
  const isChosen = ({ partition, offset }: ConsumedRecord): boolean => chosen?.has(`${partition} ${offset}`) !== false;
  const objection = ({ partition, offset, timestampMs }: ConsumedRecord): string | undefined =>
    (chosen?.get(`${partition} ${offset}`) ?? timestampMs) === timestampMs
      ? undefined
      : 'another record has replaced the selected one';
  const scan = await scanOf(session, input, client);
  let step = scan.step([]);
  const request = {
    source: `${input.text('topic')} ${step.incarnation}`,
    sends,
    to: input.has('to') ? input.text('to') : undefined,
    again: input.isSet('again'),
    originals,
    isInternal: async (topic: string) => (await stateOf(client, topic)).contents !== undefined,
  };
  const result = await sendBack(client, request, async (take) => {
    if (input.has('incarnation') && input.text('incarnation') !== step.incarnation)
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
