/** The topic configs of releases before Kafka 4. Those that it has removed exist while the broker imitates such a release. */

import { boolean, define, long, string, type Properties } from './definition.ts';

/** The config that names the imitated release. */
export const IMITATED_RELEASE = 'ottla.as';

export const isBeforeKafka4 = (release: string | undefined): boolean => /^\s*[23]\./.test(release ?? '');

export const imitatesBeforeKafka4 = ({
  layers,
}: {
  readonly layers: readonly { readonly properties: Properties }[];
}): boolean => isBeforeKafka4(layers.at(-1)?.properties.get(IMITATED_RELEASE));

/** The first release with each of the younger configs. Those of tiered storage are left out, because it works with every release. */
const FIRST_RELEASES: readonly (readonly [RegExp, number])[] = [
  [/^message\.timestamp\.(before|after)\.max\.ms$/, 3.6],
  [/^compression\.\w+\.level$/, 3.8],
  [/^remote\.log\.(copy\.disable|delete\.on\.disable)$/, 3.9],
  [/^(errors\.deadletterqueue\.|max\.decompressed\.|remote\.copy\.lag\.)/, 4],
];

/** Whether the imitated release does not have this topic config yet. */
export function isOfLaterRelease(name: string, broker: Parameters<typeof imitatesBeforeKafka4>[0]): boolean {
  const release = Number(broker.layers.at(-1)?.properties.get(IMITATED_RELEASE) || Infinity);
  return FIRST_RELEASES.some(([names, first]) => release < first && names.test(name));
}

const DOWN_CONVERSION = 'message.downconversion.enable';
export const TIMESTAMP_DIFFERENCE = 'message.timestamp.difference.max.ms';

export const removedTopicConfigs = define({
  [DOWN_CONVERSION]: boolean({
    default: true,
    doc: 'Whether records are converted for clients from before Kafka 0.11.',
  }),
  'message.format.version': string({
    default: '3.0-IV1',
    check: (text) =>
      /^(0\.(8|9|10|11)\.\d|[1-3]\.\d)(\.\d+|-IV\d)?$/.test(text) ? undefined : 'it is not a release of Kafka',
    doc: 'Without effect, as in Apache Kafka since 3.0.',
  }),
  [TIMESTAMP_DIFFERENCE]: long({
    default: 9223372036854775807n,
    min: 0,
    doc: 'The default of message.timestamp.before.max.ms and message.timestamp.after.max.ms.',
  }),
});

/** Whether a topic with these overrides converts its records for old consumers. */
export const convertsDown = (overrides: Properties): boolean =>
  overrides.get(DOWN_CONVERSION)?.trim().toLowerCase() !== 'false';
