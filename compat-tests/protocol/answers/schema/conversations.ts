import type { Message } from '../../../../src/wire/index.ts';
import { conversation, type Conversation } from '../conversation.ts';
import { apiNamed, servedVersions, type Talk } from '../talk.ts';
import { exclusions, listsAllEntities } from './exclusions.ts';
import type { Fields } from '../fit.ts';
import { invalidFrames, type InvalidFrame } from './frames.ts';
import { meaningful, smallest, unknownId, variants } from './values.ts';

/** Time limit for the response to a generated request. It allows for a busy machine. */
const limitMs = 30_000;

/** Conversations for an API with valid and invalid requests generated from its schema. */
export function fromSchema(api: string): Conversation[] {
  const alone = listsAllEntities.has(api);
  const { request } = apiNamed(api);
  return [
    conversation(api, 'generated requests', (talk) => askValues(talk, api, request), { alone }),
    conversation(api, 'generated invalid frames', (talk) => sendFrames(talk, api, request), { alone }),
  ];
}

const isExcluded = (api: string, version: number, label: string): boolean =>
  exclusions.some((each) => each.request.test(`${api} v${version}: ${label}`));

/**
 * Returns a function that generates valid requests. They refer to a new topic, if the request can contain one, and each to a new unused
 * name.
 */
async function requestGenerator(talk: Talk, request: Message): Promise<(id?: string) => Fields> {
  const { shape } = request;
  const { version } = talk;
  const placeholder = { topic: 'the topic', topicId: 'its id', fresh: '' };
  const namesTopic = /the topic|its id/.test(JSON.stringify(meaningful(shape, version, placeholder), withoutBigInts));
  const { name, topicId } = namesTopic ? await talk.topic('topic') : { name: '', topicId: '' };
  let count = 0;
  return (id = topicId) => {
    const fresh = talk.name(`fresh-${String(count++).padStart(3, '0')}`);
    return meaningful(shape, version, { topic: name, topicId: id, fresh });
  };
}

const withoutBigInts = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? 0 : value);

async function askValues(talk: Talk, api: string, request: Message): Promise<void> {
  const { version } = talk;
  const make = await requestGenerator(talk, request);
  const requests = [
    { label: 'default values', value: {} },
    { label: 'one of each', value: smallest(request.shape) },
    { label: 'existing entities', value: make() },
    ...variants(request.shape, version, make, talk.name('nobody')),
  ];
  for (const { label, value } of requests)
    if (!isExcluded(api, version, label)) await talk.ask(label, api, value, { limitMs });
}

async function sendFrames(talk: Talk, api: string, request: Message): Promise<void> {
  const { version } = talk;
  const make = await requestGenerator(talk, request);
  const hasWrongSizes = isFirstOrLastOfFormat(api, request, version);
  const frames = (): InvalidFrame[] =>
    invalidFrames(request, version, { value: make(), comparable: make(unknownId) }, hasWrongSizes);
  for (const [i, { label }] of frames().entries()) {
    if (isExcluded(api, version, label)) continue;
    await talk.askFrame(label, api, frames()[i]?.bytes() ?? Buffer.alloc(0), { limitMs });
  }
}

/**
 * Whether the version is the first or the last one with a format of the request (flexible or not). Only these get invalid sizes of every
 * field, because the versions between them are parsed in the same way.
 */
function isFirstOrLastOfFormat(api: string, { flexibleSince }: Message, version: number): boolean {
  const versions = servedVersions(api);
  return [versions[0], flexibleSince - 1, flexibleSince, versions.at(-1)].includes(version);
}
