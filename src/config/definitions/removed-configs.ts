/** The configs that Kafka 4 has removed, and that affect clients. They exist while the broker imitates such a release. */

import { boolean, define, long, string, type Properties } from './definition.ts';

/** The config that names the imitated release. */
export const IMITATED_RELEASE = 'ottla.as';

export const isBeforeKafka4 = (release: string | undefined): boolean => /^\s*[23]\./.test(release ?? '');

export const imitatesBeforeKafka4 = ({
  layers,
}: {
  readonly layers: readonly { readonly properties: Properties }[];
}): boolean => isBeforeKafka4(layers.at(-1)?.properties.get(IMITATED_RELEASE));

const DOWN_CONVERSION = 'message.downconversion.enable';
export const TIMESTAMP_DIFFERENCE = 'message.timestamp.difference.max.ms';

export const removedTopicConfigs = define({
  [DOWN_CONVERSION]: boolean({
    default: true,
    removedIn: '4.0',
    doc: 'Whether records are converted for clients from before Kafka 0.11.',
  }),
  'message.format.version': string({
    default: '3.0-IV1',
    check: (text) =>
      /^(0\.(8|9|10|11)\.\d|[1-3]\.\d)(\.\d+|-IV\d)?$/.test(text) ? undefined : 'it is not a release of Kafka',
    removedIn: '4.0',
    doc: 'Without effect, as in Apache Kafka since 3.0.',
  }),
  [TIMESTAMP_DIFFERENCE]: long({
    default: 9223372036854775807n,
    min: 0,
    removedIn: '4.0',
    doc: 'The default of message.timestamp.before.max.ms and message.timestamp.after.max.ms.',
  }),
});

export const removedBrokerConfigs = define({
  [`log.${DOWN_CONVERSION}`]: boolean({
    default: true,
    affects: 'clients',
    removedIn: '4.0',
    doc: `The default of ${DOWN_CONVERSION}.`,
  }),
  [`log.${TIMESTAMP_DIFFERENCE}`]: long({
    default: 9223372036854775807n,
    min: 0,
    supported: true,
    affects: 'clients',
    removedIn: '4.0',
    doc: `The default of ${TIMESTAMP_DIFFERENCE}.`,
  }),
});

/** Whether a topic with these overrides converts its records for old consumers. */
export const convertsDown = (overrides: Properties): boolean =>
  overrides.get(DOWN_CONVERSION)?.trim().toLowerCase() !== 'false';
