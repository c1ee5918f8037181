import { sendBack } from '../../../../admin/index.ts';
import type { ConsumedRecord } from '../../../../client/index.ts';
import type { SentBack } from '../../api.ts';
import type { Handlers } from '../call.ts';
import type { Input } from '../inputs.ts';
import { stateOf } from '../internal-topics.ts';
import { scanOf, stepThroughCommitted } from '../scan.ts';
import type { Session } from '../session.ts';

/** One step of the preview, or one of the sending. */
async function sendBackStep(session: Session, input: Input<'sendBack'>, sends: boolean): Promise<SentBack> {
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

export const deadLetterCalls: Handlers<'planSendBack' | 'sendBack'> = {
  planSendBack: (session, input) => sendBackStep(session, input, false),
  sendBack: (session, input) => session.sendingBack.run(() => sendBackStep(session, input, true)),
};
