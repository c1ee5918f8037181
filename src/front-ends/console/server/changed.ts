import { allSucceeded, type Outcome } from '../../../client/index.ts';
import type { Session } from './session.ts';

/** Throws the first error of a change. */
export function changed({ sampler }: Session, outcomes: readonly Outcome[]): null {
  sampler.outdate();
  allSucceeded(outcomes);
  return null;
}
