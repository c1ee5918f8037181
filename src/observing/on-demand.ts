import type { diagnosisOf } from './diagnosis.ts';

/** Loads the checks on first use, because most starts need none. */
export const diagnose = async (...args: Parameters<typeof diagnosisOf>): Promise<ReturnType<typeof diagnosisOf>> =>
  (await import('./diagnosis.ts')).diagnosisOf(...args);
