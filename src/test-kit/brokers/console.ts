import {
  needsTls,
  openConsole,
  type ConsoleControl,
  type ConsoleTarget,
  type RequestRow,
} from '../../front-ends/console/index.ts';
import { errorName, isErrorCode } from '../../wire/index.ts';
import type { TestBroker } from '../api/index.ts';
import type { Kit } from '../assembly/kit.ts';
import { targetOf } from '../nodes/http-target.ts';
import { decoded, type RecordedFrames } from '../recording/recorder.ts';

/** What the console of a test broker or cluster shows. @param token that of the control API */
export const consoleTarget = (kit: Kit, broker: Pick<TestBroker, 'clock'>, token?: string): ConsoleTarget => ({
  ...targetOf(kit.nodes),
  control: controlOf(kit, broker, token),
});

/** Opens a console that closes with the broker. Resolves to its URL. */
export async function openTestConsole(kit: Kit, broker: Pick<TestBroker, 'clock'>, port: number): Promise<string> {
  kit.nodes.checkRunning();
  const { logger } = kit.nodes.settings;
  const endpoint = { host: '', port: 0, hasTls: needsTls(kit.nodes.first.settings, true), hasUsers: false };
  const secure = kit.nodes.brokers()[0]?.forConsole.security(endpoint)?.secure;
  if (endpoint.hasTls && secure === undefined) throw new Error('a console with TLS needs a running broker');
  const opened = await openConsole({
    host: 'localhost',
    port,
    secure,
    logger,
    target: () => consoleTarget(kit, broker),
  });
  kit.consoles.push(opened);
  return opened.url;
}

function controlOf(kit: Kit, { clock }: Pick<TestBroker, 'clock'>, token: string | undefined): ConsoleControl {
  const { faults, recorder } = kit.traffic;
  const ids = new WeakMap<object, number>();
  const answered = new WeakMap<RecordedFrames, RequestRow>();
  let lastId = 0;
  const idOf = (thing: object): number => ids.get(thing) ?? (ids.set(thing, ++lastId), lastId);
  const rowsOf = (frames: RecordedFrames): RequestRow[] => {
    const known = answered.get(frames);
    if (known !== undefined) return [known];
    const request = decoded(frames);
    if (request === undefined) return [];
    const { clientId, api, version, took: tookMs = null, answer } = request;
    const row = {
      id: idOf(frames),
      atMs: frames.atMs,
      clientId,
      api,
      version,
      tookMs,
      isClosed: recorder.isUnanswered(frames),
      errors: [...new Set(errorsIn(answer))],
    };
    if (tookMs !== null || row.isClosed) answered.set(frames, row);
    return [row];
  };
  return {
    token,
    now: () => clock.now(),
    resets: () => kit.restores,
    state: () => ({
      nowMs: clock.now(),
      aheadMs: clock.ahead,
      faults: [...faults.active].map((fault) => ({ id: idOf(fault), rule: fault.text, count: fault.count })),
      requests: recorder.frames.flatMap(rowsOf).reverse(),
    }),
    findings: () => kit.traffic.findings.list([]),
    request(id) {
      const frames = recorder.frames.find((each) => ids.get(each) === id);
      return frames && decoded(frames);
    },
    addFault: (rule) => void faults.add(rule),
    removeFault(id) {
      for (const fault of faults.active) if (ids.get(fault) === id) faults.active.delete(fault);
    },
    advance: (duration) => clock.advance(duration),
  };
}

function errorsIn(answer: unknown): string[] {
  if (typeof answer !== 'object' || answer === null) return [];
  return Object.entries(answer).flatMap(([name, value]) =>
    isErrorCode(name) && typeof value === 'number' && value !== 0 ? [errorName(value)] : errorsIn(value),
  );
}
