/** What a server replies to the text that `nc` or `/dev/tcp` sends. */
import type { Address } from '../../../adapters/network/index.ts';
import type { Programs } from './calls.ts';

const STATE = 'Zookeeper version: none, this is Ottla\nMode: standalone\n';
const FOUR_LETTER_WORDS = new Map(Object.entries({ ruok: 'imok', isro: 'rw', srvr: STATE, stat: STATE }));

export const zooKeeperReply = (sent: string): string | undefined => FOUR_LETTER_WORDS.get(sent.slice(0, 4));

/** Undefined if it is not known. */
export async function replyTo(
  sent: string,
  address: Address,
  { listenerAt, request }: Pick<Programs, 'listenerAt' | 'request'>,
): Promise<string | undefined> {
  if (sent.trim() === '') return '';
  const [, method, path] = /^(GET|HEAD) (\/\S*) HTTP\/1/.exec(sent) ?? [];
  if (method === undefined) return listenerAt(address) === 'other' ? undefined : zooKeeperReply(sent);
  const headers = [...sent.matchAll(/^(authorization|accept): *([ -~]*)/gim)].map(
    ([, name = '', value = '']): [string, string] => [name, value],
  );
  const sending = request(new Request(`http://${address.host}:${address.port}${path}`, { method, headers }));
  const response = await sending?.catch(() => undefined);
  if (response === undefined) return undefined;
  const lines = [
    `HTTP/1.1 ${response.status} ${response.ok ? 'OK' : response.statusText}`,
    ...[...response.headers].map((each) => each.join(': ')),
  ];
  return [...lines, '', await response.text()].join('\r\n');
}
