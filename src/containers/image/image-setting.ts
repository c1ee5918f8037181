/** The setting `images`, which says what an image is: a known one under another name, or one for Docker. */
import { shellWord } from '../../base/index.ts';
import type { StartOptions } from '../../settings/index.ts';
import { imageOf, partsOf } from './images.ts';
import { refuse } from './variables.ts';

export const FOR_DOCKER = 'docker';

type Images = StartOptions['images'];

/** Throws UnusableConfigError. */
export function checkImages(images: Images = {}): void {
  for (const [name, value] of Object.entries(images))
    if (value !== FOR_DOCKER && imageOf(value).role === 'other')
      refuse(
        'images',
        `has ${name}=${value}: name an image that Ottla replaces, such as apache/kafka, or ${FOR_DOCKER}`,
      );
}

/** The image that it counts as, or FOR_DOCKER. A name without a tag stands for all tags, and a value without one keeps the tag. */
export function countsAs(image: string, images: Images = {}): string {
  const plain = (name: string): string => name.replace(/^(docker\.io\/)?(library\/)?|@.*/g, '');
  const tag = partsOf(image).tag || 'latest';
  const repository = plain(image).replace(/:[^:/]*$/, '');
  const byName = new Map(Object.entries(images).map(([name, value]) => [plain(name), value]));
  const value = byName.get(`${repository}:${tag}`) ?? byName.get(repository);
  return value === undefined ? image : value === FOR_DOCKER || partsOf(value).tag !== '' ? value : `${value}:${tag}`;
}

/** The end of a refusal. */
export const dockerAdvice = (image: string): string =>
  `To run ${image} on Docker, add --images ${shellWord(`${image}=${FOR_DOCKER}`)}, or in ottla.yaml: cluster: { images: { ${JSON.stringify(image)}: ${FOR_DOCKER} } }`;
