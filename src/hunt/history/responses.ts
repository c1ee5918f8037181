/** Notes when each client has sent each request, and with which outcome. A standstill often shows as a request that is repeated. */
import type { Outcome, SeenRequest } from '../../observing/index.ts';
import { errorName } from '../../wire/index.ts';
import type { OpenHistory } from './history.ts';

export const NO_ERROR = 'no error';

/** The first one in a response, at any depth. */
function errorCodeIn(part: unknown): number | undefined {
  if (typeof part !== 'object' || part === null) return undefined;
  if ('errorCode' in part && Number(part.errorCode) !== 0 && part.errorCode !== undefined)
    return Number(part.errorCode);
  const lists = Object.values(part).filter(Array.isArray);
  return lists.flat().reduce<number | undefined>((code, each) => code ?? errorCodeIn(each), undefined);
}

export function noteResponse({ responses }: OpenHistory, request: SeenRequest): Outcome {
  let code: number | undefined;
  return {
    answered: (_, response) => void (code = errorCodeIn(response)),
    ended: (isDelivered, ofFault) => {
      code ??= errorCodeIn(ofFault);
      const outcome = isDelivered ? (code === undefined ? NO_ERROR : errorName(code)) : 'no response';
      const key = `${request.client.name} ${request.api} ${outcome}`;
      const known = responses.get(key) ?? { outcome, requests: [] };
      known.requests.push(request);
      responses.set(key, known);
    },
  };
}
