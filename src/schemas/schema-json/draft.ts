import { isJsonObject, type Json } from './json-text.ts';

export type Draft = '4' | '6' | '7' | '2019-09' | '2020-12';

const DRAFTS: readonly (readonly [url: RegExp, draft: Draft])[] = [
  [/draft-04/, '4'],
  [/draft-06/, '6'],
  [/draft-07/, '7'],
  [/2019-09/, '2019-09'],
  [/2020-12/, '2020-12'],
];

/** The draft that `$schema` names. */
export function draftOf(json: Json, otherwise: Draft = '7'): Draft {
  const url = isJsonObject(json) ? json.get('$schema') : undefined;
  return DRAFTS.find(([pattern]) => typeof url === 'string' && pattern.test(url))?.[1] ?? otherwise;
}
