import { ErrorCode } from '../../wire/index.ts';
import type { UnregisterBrokerRequest } from '../../wire/messages/index.ts';
import type { Answer } from './apis.ts';
import { removeFromIsrs } from './brokers.ts';
import type { ControllerContext, Decision } from './context.ts';

type Response = Answer<'unregisterBroker'>;

/** UnregisterBroker: removes a broker from the metadata and from leadership. A running broker can register again. */
export function unregisterBroker(
  context: ControllerContext,
  { brokerId }: UnregisterBrokerRequest,
): Decision<Response> {
  const broker = context.image.brokers.get(brokerId);
  if (broker === undefined) {
    const errorMessage = `Broker ID ${brokerId} is not currently registered`;
    return { records: [], response: { errorCode: ErrorCode.BROKER_ID_NOT_REGISTERED, errorMessage } };
  }
  context.sessions.removed(brokerId);
  const records = removeFromIsrs(context, brokerId);
  records.push({ type: 'UnregisterBrokerRecord', value: { brokerId, brokerEpoch: broker.epoch } });
  return { records, response: { errorCode: ErrorCode.NONE, errorMessage: '' } };
}
