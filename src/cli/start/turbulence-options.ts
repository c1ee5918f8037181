import { InvalidArgumentError, Option } from 'commander';
import { systemRandom } from '../../base/index.ts';
import { MAX_TURBULENCE_SEED } from '../../settings/index.ts';

export const turbulenceOption = (): Option =>
  new Option(
    '--turbulence [seed]',
    'with --control: lose responses, move leaders and rebalance groups; the seed is a number, by default a random one (docs/testing/turbulence.md)',
  )
    .argParser(parseSeed)
    .preset('random');

export const faultsOption = (): Option =>
  new Option('--faults <file>', 'with --control: a file with a JSON list of fault rules, as --turbulence prints them');

export const repeatOption = (): Option =>
  new Option(
    '--repeat <times>',
    'run until the command fails, at most this often; each run has a new broker and the next seed of --turbulence',
  ).argParser(parseTimes);

export function parseSeed(text: string): number {
  if (text === 'random') return systemRandom.below(MAX_TURBULENCE_SEED + 1);
  if (/^\d+$/.test(text) && Number(text) <= MAX_TURBULENCE_SEED) return Number(text);
  throw new InvalidArgumentError(`write random, or a whole number from 0 to ${MAX_TURBULENCE_SEED}.`);
}

export function parseTimes(text: string): number {
  if (/^\d+$/.test(text) && Number(text) >= 1) return Number(text);
  throw new InvalidArgumentError('write a whole number of at least 1.');
}
