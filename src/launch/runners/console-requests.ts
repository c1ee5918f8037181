/** Carries the requests of the console to a broker of a local cluster, over the channel between the two processes. */
import type { ChildProcess } from 'node:child_process';
import type { LocalBroker } from '../../client/index.ts';
import { apis, type Api } from '../../wire/messages/index.ts';

type Request = LocalBroker['request'];

export interface RequestMessage {
  readonly id: number;
  readonly apiKey: number;
  readonly body: Parameters<Request>[1];
  readonly options: Parameters<Request>[2];
}

export type ResponseMessage = { readonly id: number } & (
  { readonly response: unknown } | { readonly error: Pick<Error, 'name' | 'message'> }
);

/** The side of the console. A request to a process that has ended gets no answer; the client's transport notices that. */
export function requestsTo(child: ChildProcess): Request {
  const waiting = new Map<number, (message: ResponseMessage) => void>();
  let lastId = 0;
  child.on('message', (message: ResponseMessage) => waiting.get(message.id)?.(message));
  return ({ request: { apiKey } }, body, options) =>
    new Promise((answered, failed) => {
      const id = ++lastId;
      const settle = (message: ResponseMessage): void => {
        waiting.delete(id);
        if ('error' in message) failed(Object.assign(new Error(), message.error));
        else answered(message.response as Parameters<typeof answered>[0]);
      };
      waiting.set(id, settle);
      child.send({ id, apiKey, body, options }, (error) => error && settle({ id, error }));
    });
}

/** The side of the broker. */
export const responseTo = ({ id, apiKey, body, options }: RequestMessage, request: Request): Promise<ResponseMessage> =>
  request(apis.get(apiKey) as Api, body, options).then(
    (response) => ({ id, response }),
    ({ name, message }: Error) => ({ id, error: { name, message } }),
  );
