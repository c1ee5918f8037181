import type { Calls } from '../api.ts';
import type { Fields } from './fields.ts';
import type { Session } from './session.ts';

/** The handlers of some calls. */
export type Handlers<Name extends keyof Calls> = {
  readonly [Each in Name]: (session: Session, input: Fields) => Promise<Calls[Each]['output']>;
};
