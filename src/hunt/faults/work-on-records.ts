import { systemClock } from '../../base/index.ts';
import { fitsName } from '../../test-kit/index.ts';
import { atRecords, type AtRequest, type Effect, type Stage } from './fault.ts';

/** An application that sends no request for new records has read them after this time. */
const READING_MS = 50;

/** Calls `begin` at the first sign that the application has read new records: its next request to a dependency, or of one of these APIs. */
export function atWorkOnRecords(
  rule: AtRequest,
  { relays }: Stage,
  apis: readonly string[],
  begin: (moment: string) => void,
): Effect {
  let moment: string | undefined;
  const beginIfDue = (): undefined => {
    if (moment !== undefined) begin(moment);
    moment = undefined;
  };
  const effect = atRecords(rule, (request) => {
    moment = `as it gets records after ${request}`;
    systemClock.after(READING_MS, beginIfDue);
  });
  for (const relay of relays.values()) relay.intercept(beginIfDue);
  return {
    ...effect,
    decide: (request) => {
      if (apis.includes(request.api) && fitsName(rule.clientId ?? '', request.clientId)) beginIfDue();
      return effect.decide?.(request);
    },
  };
}
