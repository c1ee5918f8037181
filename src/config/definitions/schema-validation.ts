/** Topic configs that Apache Kafka lacks. They are internal, so DescribeConfigs lists them only where they are set. */
import { boolean, list, string } from './definition.ts';

const PACKAGE = 'io.confluent.kafka.serializers.subject';
const NAMES = ['TopicNameStrategy', 'RecordNameStrategy', 'TopicRecordNameStrategy'];
const values = [...NAMES.map((name) => `${PACKAGE}.${name}`), ...NAMES];

const listed = { internal: true, supported: true } as const;
const id = { ...listed, doc: 'Refuse records without the id of a schema of their subject.' };
const strategy = { ...listed, values, doc: 'How the subject is named.' };
const byTopic = `${PACKAGE}.TopicNameStrategy`;

export const schemaValidationTable = {
  'confluent.key.schema.validation': boolean({ ...id, default: false }),
  'confluent.value.schema.validation': boolean({ ...id, default: false }),
  'confluent.key.subject.name.strategy': string({ ...strategy, default: byTopic }),
  'confluent.value.subject.name.strategy': string({ ...strategy, default: byTopic }),
  'confluent.schema.validation.context.name': string({
    ...listed,
    default: 'default',
    doc: 'The context of the registry that has the subjects.',
  }),
  'redpanda.key.schema.id.validation': boolean({ ...id, default: null }),
  'redpanda.value.schema.id.validation': boolean({ ...id, default: null }),
  'redpanda.key.subject.name.strategy': string({ ...strategy, default: null }),
  'redpanda.value.subject.name.strategy': string({ ...strategy, default: null }),
  'ottla.schema.content.validation': list({
    ...listed,
    default: [],
    values: ['key', 'value'],
    doc: 'Refuse records whose key or value does not fit its schema.',
  }),
};
