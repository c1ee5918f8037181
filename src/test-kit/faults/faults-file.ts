import * as v from 'valibot';
import { messageOf } from '../../base/index.ts';
import type { FaultRule } from '../api/index.ts';
import { check, readFile, readJson } from '../../input/index.ts';
import { ContentsError } from '../../operations/contents/index.ts';
import { checkRule } from './fault-checks.ts';

/** Reads the JSON list of `--faults`. Throws ContentsError with the path and the reason. */
export function readFaults(path: string, checkEach = checkRule): readonly FaultRule[] {
  let place = '';
  try {
    const rules = readJson(path, readFile(path)) as readonly FaultRule[];
    check(v.array(v.any()), rules, path);
    for (const [i, rule] of rules.entries()) {
      place = `${path}, rule ${i + 1}: `;
      checkEach(rule);
    }
    return rules;
  } catch (cause) {
    throw new ContentsError(place + messageOf(cause), { cause });
  }
}
