import { createHash, timingSafeEqual } from 'node:crypto';
import { isLoopback } from '../../../../base/index.ts';
import type { HttpClient } from '../../../../adapters/http/index.ts';
import { clusterRights } from '../../../../client/index.ts';
import type { ConsoleControl } from '../../target.ts';
import type { Handlers } from '../call.ts';
import { checking, Refusal } from '../refusal.ts';
import type { Session } from '../session.ts';

const digestOf = (text: string): Buffer => createHash('sha256').update(text).digest();

/** Applies the rule of the control API: its token, or without one this machine only. Throws a Refusal. */
export function checkControl(
  control: ConsoleControl | undefined,
  { url, headers }: Request,
  { address }: HttpClient,
  hasProxy: boolean,
): void {
  if (control === undefined) throw new Refusal('off', 'the broker runs without --control');
  if (control.token === undefined) {
    if (hasProxy) throw new Refusal('denied', 'with --console-origin, control needs --control-token');
    if (!isLoopback(address) || !isLoopback(new URL(url).hostname.replace(/[[\]]/g, '')))
      throw new Refusal('denied', 'without --control-token, only this machine has control');
  } else if (!timingSafeEqual(digestOf(headers.get('x-ottla-control') ?? ''), digestOf(control.token)))
    throw new Refusal('token', 'This page needs the token of --control-token.');
}

/** `checkControl` has passed. */
const controlOf = ({ target }: Session): ConsoleControl => target.control as ConsoleControl;

export const controlCalls: Handlers<'control' | 'findings' | 'request' | 'addFault' | 'removeFault' | 'advanceClock'> =
  {
    control: async (session) => controlOf(session).state(),

    async findings(session) {
      const { findings } = session.target;
      if (findings === undefined) return controlOf(session).findings();
      // They quote keys of any topic. Who may change the ACLs can read those anyway.
      if (!(await clusterRights(session.client))('Alter'))
        throw new Refusal('denied', 'no ACL allows Alter on the cluster');
      return findings();
    },

    async request(session, input) {
      const found = controlOf(session).request(input.id);
      if (found === undefined) throw new Refusal('missing', 'the request is no longer recorded');
      return { request: JSON.stringify(found.request ?? null), answer: JSON.stringify(found.answer ?? null) };
    },

    async addFault(session, input) {
      await checking(() => controlOf(session).addFault(input.rule));
      return null;
    },

    async removeFault(session, input) {
      controlOf(session).removeFault(input.id);
      return null;
    },

    async advanceClock(session, { duration, changeId }) {
      const advance = async (): Promise<string> => {
        await checking(() => controlOf(session).advance(duration));
        session.sampler.outdate();
        return `Advanced the clock by ${duration}.`;
      };
      return changeId === undefined ? advance() : session.plans.once(`${changeId} ${duration}`, advance);
    },
  };
