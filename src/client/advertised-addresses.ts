/** Explains the most common mistake with Kafka: the bootstrap server answers, but advertises addresses that do not work from here. */
import { within } from '../base/index.ts';
import { NodeUnavailableError } from '../adapters/network/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { Metadata } from '../wire/messages/index.ts';
import { KafkaError } from './kafka-error.ts';
import { addressKey, type BrokerAddress, type Transport } from './transport.ts';

type ChannelOptions = Parameters<Transport['open']>[1];

/** A connection that takes longer starts the check. */
const SUSPICIOUS_MS = 1_000;
/** The wait of the check for an answer. An advertised address gets more if the bootstrap server is slow too. */
const ANSWER_MS = 4_000;
const ADVICE =
  'set its advertised.listeners (KAFKA_ADVERTISED_LISTENERS in a container) to an address that works from here';

export const blamesAdvertisedAddress = ({ message }: Error): boolean => message.includes(ADVICE);

/**
 * Fails without retries if a bootstrap server answers and no advertised address does. If some of them work, the broker of another one
 * may be down, so its error stays retriable and only gets the advice.
 * @param warn for a client that must keep waiting: it gets the message once, and the call continues
 */
export function checkingAdvertised(transport: Transport, warn?: (message: string) => void): Transport {
  const given = new Set(transport.bootstrap().map(addressKey));
  const reached = new Set<string>();
  let hasWarned = false;
  let checking: Promise<BrokerAddress | undefined> | undefined;

  async function firstContact(to: BrokerAddress, client: ChannelOptions, attempt: Promise<number>): Promise<number> {
    const succeeds = attempt.then(
      () => Boolean(reached.add(addressKey(to))),
      () => false,
    );
    await within(client.clock, SUSPICIOUS_MS, succeeds, false);
    if (reached.size === 0 && !hasWarned) {
      const check = (checking ??= onlyWayIn(transport, client, reached).finally(() => (checking = undefined)));
      const server = await Promise.race([check, succeeds.then((isReached) => (isReached ? undefined : check))]);
      if (server !== undefined) {
        const cause = await within(
          client.clock,
          0,
          attempt.then(String, (error: Error) => (Error.isError(error.cause) && error.cause.message) || error.message),
          'no answer',
        );
        const detail = `${addressKey(server)} answers, but broker ${to.nodeId} advertises ${addressKey(to)}, which cannot be reached`;
        const message = `${detail} (${cause}): ${ADVICE}`;
        if (warn === undefined) throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, undefined, message);
        if (!hasWarned) warn(message);
        hasWarned = true;
      }
    }
    return attempt.catch((error: unknown) => {
      if (!(error instanceof NodeUnavailableError) || !isUnanswered(error)) throw error;
      const message = `${error.message}. Broker ${to.nodeId} advertises this address; if it runs, ${ADVICE}`;
      throw new NodeUnavailableError(error.reason, message, error.cause);
    });
  }

  return {
    ...transport,
    open(to, client) {
      const channel = transport.open(to, client);
      if (given.has(addressKey(to))) return channel;
      return {
        send: (...request) => channel.send(...request),
        close: () => channel.close(),
        versionOf(...query) {
          const attempt = channel.versionOf(...query);
          return reached.has(addressKey(to)) ? attempt : firstContact(to, client, attempt);
        },
      };
    },
  };
}

/** A broker that refuses a password or a version was reached. */
const isUnanswered = ({ reason, cause }: NodeUnavailableError): boolean =>
  reason !== 'no common version' && !(Error.isError(cause) && 'errorCode' in cause);

/** A bootstrap server that answers both before and after all advertised addresses have failed. Adds one that works to `reached`. */
async function onlyWayIn(
  transport: Transport,
  client: ChannelOptions,
  reached: Set<string>,
): Promise<BrokerAddress | undefined> {
  const startedMs = client.clock.elapsed();
  const first = await firstAnswer(transport, client, transport.bootstrap(), ANSWER_MS);
  if (first === undefined || first.brokers.length === 0) return undefined;
  const timeoutMs = ANSWER_MS + 2 * Math.ceil(client.clock.elapsed() - startedMs);
  const advertised = await firstAnswer(transport, client, first.brokers, timeoutMs);
  if (advertised === undefined) return (await firstAnswer(transport, client, [first.from], ANSWER_MS))?.from;
  reached.add(addressKey(advertised.from));
  return undefined;
}

/** Asks all addresses for the brokers, on new connections. Undefined if none answers. */
async function firstAnswer(
  transport: Transport,
  client: ChannelOptions,
  addresses: readonly BrokerAddress[],
  timeoutMs: number,
): Promise<{ readonly from: BrokerAddress; readonly brokers: readonly BrokerAddress[] } | undefined> {
  const peers = addresses.map((from) => ({ from, channel: transport.open(from, client) }));
  const answers = peers.map(async ({ from, channel }) => {
    const { brokers } = await channel.send(Metadata, { topics: [], allowAutoTopicCreation: true }, { timeoutMs });
    return { from, brokers };
  });
  const answer = await Promise.any(answers).catch(() => undefined);
  for (const { channel } of peers) channel.close();
  return answer;
}
