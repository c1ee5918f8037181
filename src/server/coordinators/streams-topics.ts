/** The topics of streams groups' topologies. */
import { listed, type Clock } from '../../base/index.ts';
import { ErrorCode, errorName } from '../../wire/index.ts';
import type { CreateTopicsRequest } from '../../wire/messages/index.ts';
import type { TopicCreation } from '../auto-topics.ts';
import type { RequestContext } from '../route.ts';
import { NodeUnavailableError } from '../../adapters/network/index.ts';

type Topics = CreateTopicsRequest['topics'];

interface Subtopology {
  readonly sourceTopics: readonly string[];
  readonly repartitionSinkTopics: readonly string[];
  readonly repartitionSourceTopics: readonly { readonly name: string }[];
  readonly stateChangelogTopics: readonly { readonly name: string }[];
}

/** All topics that a topology names. */
export function topicsOfTopology(
  topology: { readonly subtopologies?: readonly Subtopology[] | null | undefined } | null | undefined,
): string[] {
  const names = (topology?.subtopologies ?? []).flatMap((each) => [
    ...each.sourceTopics,
    ...each.repartitionSinkTopics,
    ...[...each.repartitionSourceTopics, ...each.stateChangelogTopics].map(({ name }) => name),
  ]);
  return [...new Set(names)];
}

const NAMED_ERRORS = 3;
/** The controller refuses all topics of a request that needs more metadata records. */
const MAX_RECORDS = 10_000;

/** The first topics that fit into one request, at least one. */
function firstRequestOf(topics: Topics): Topics {
  let records = 0;
  return topics.filter(({ numPartitions, configs }, i) => {
    records += 1 + configs.length + numPartitions;
    return i === 0 || records <= MAX_RECORDS;
  });
}

/**
 * Creates internal topics with the rights and the quota of a member, without delaying its heartbeat
 * (AutoTopicCreationManager.createStreamsInternalTopics). Later heartbeats report the errors, and create the topics that
 * did not fit into the request.
 */
export class StreamsTopics {
  readonly #creation: Pick<TopicCreation, 'request'>;
  readonly #clock: Clock;
  readonly #underWay = new Set<string>();
  /** Recent errors by topic. The topic is not requested again until `untilMs`. */
  readonly #errors = new Map<string, { readonly message: string; readonly untilMs: number }>();

  constructor(creation: Pick<TopicCreation, 'request'>, clock: Clock) {
    this.#creation = creation;
    this.#clock = clock;
  }

  /** Starts the creation. Returns the text for the member's status if there is a problem. */
  create(topics: Readonly<Topics>, client: RequestContext, backoffMs: number): string | undefined {
    const { rights } = client;
    const names = topics.map(({ name }) => name);
    if (rights !== undefined && !rights.includes('Create', 'Cluster')) {
      const denied = names.filter((name) => !rights.allows('Create', 'Topic', name));
      if (denied.length > 0) return `Unauthorized to CREATE on topics ${denied.join(', ')}.`;
    }
    for (const [name, { untilMs }] of this.#errors) if (untilMs <= this.#clock.elapsed()) this.#errors.delete(name);
    const fresh = topics.filter(({ name }) => !this.#underWay.has(name) && !this.#errors.has(name));
    if (fresh.length > 0) void this.#request(firstRequestOf(fresh), client, backoffMs);
    const errors = names.flatMap((name) => {
      const error = this.#errors.get(name);
      return error === undefined ? [] : `${name} (${error.message})`;
    });
    if (errors.length === 0) return undefined;
    return `Creation failed: ${listed(errors, NAMED_ERRORS)}.`;
  }

  async #request(topics: Topics, client: RequestContext, backoffMs: number): Promise<void> {
    const fail = (name: string, message: string): void =>
      void this.#errors.set(name, { message, untilMs: this.#clock.elapsed() + backoffMs });
    for (const { name } of topics) this.#underWay.add(name);
    try {
      const answer = await this.#creation.request(topics, client);
      for (const { name = '', errorCode = ErrorCode.NONE, errorMessage } of answer.topics)
        if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
          fail(name, errorMessage ?? errorName(errorCode));
    } catch (error) {
      const message = error instanceof NodeUnavailableError ? 'Auto topic creation timed out.' : String(error);
      for (const { name } of topics) fail(name, message);
    } finally {
      for (const { name } of topics) this.#underWay.delete(name);
    }
  }
}
