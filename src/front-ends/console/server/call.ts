import type { Calls } from '../api.ts';
import type { Input } from './inputs.ts';
import type { Session } from './session.ts';

/** The handlers of some calls. */
export type Handlers<Name extends keyof Calls> = {
  readonly [Each in Name]: (session: Session, input: Input<Each>) => Promise<Calls[Each]['output']>;
};
