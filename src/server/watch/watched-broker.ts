import type { Clock } from '../../base/index.ts';
import type { BrokerConfig } from '../../config/index.ts';
import type { MetadataImage, Topic } from '../../metadata/index.ts';
import type { Subject } from '../../admin/index.ts';
import type { Replicas } from '../../replication/index.ts';

export interface WatchedBroker {
  readonly clock: Pick<Clock, 'now'>;
  readonly config: () => BrokerConfig;
  readonly image: () => MetadataImage;
  readonly replicas: Pick<Replicas, 'replica'>;
}

/** A fact in a map. `client` is the key of its `ClientIdentity`. */
export interface Owned<Fact> {
  readonly client: string;
  readonly fact: Fact;
}

/** An error with the config, the ACL or the check that has caused it. Without an error, it stands for a stored batch. */
export interface Note extends Subject {
  readonly errorCode: number;
  readonly rule?: string | undefined;
  readonly batch?: { readonly partition: number; readonly offset: number; readonly records: number };
}

/** A topic as requests and responses name it. */
export interface NamedTopic {
  readonly name?: string | null | undefined;
  readonly topic?: string | undefined;
  readonly topicId?: string | undefined;
}

export function topicOf({ image }: WatchedBroker, { name, topic, topicId = '' }: NamedTopic): Topic | undefined {
  const given = name || topic;
  return given ? image().topics.byName(given) : image().topics.byId(topicId);
}
