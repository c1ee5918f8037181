import type { TopicPartition } from '../../client/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../replication/index.ts';
import { isInternalTopic } from '../../server/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';

/** Whether a topic has the records of applications, instead of groups, transactions or schemas. */
export const isApplicationTopic = ({ topic }: Pick<TopicPartition, 'topic'>): boolean =>
  !isInternalTopic(topic) && topic !== SCHEMAS_TOPIC && topic !== REMOTE_METADATA_TOPIC;
