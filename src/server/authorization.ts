import type { Clock, Logger } from '../base/index.ts';
import type { Acls } from '../metadata/index.ts';
import { Authorizer, type AuthorizerSettings } from '../security/authorization/index.ts';
import { authorized, topicRights, type AuthorizationServices } from './rights/index.ts';
import type { TopicRights } from './rights/rights.ts';
import type { Route } from './route.ts';

/** The name of the authorizer's logger in Apache Kafka. */
export const AUTHORIZER_LOGGER = 'kafka.authorizer.logger';

/** Wraps routes so that they authorize each request. */
export type Authorization = (
  routes: readonly Route[],
  services: Pick<AuthorizationServices, 'image' | 'createsMissing' | 'deletesTopics' | 'isController' | 'forwards'>,
) => Route[];

/** The authorization rules of all APIs. */
export function authorizationOf(
  settings: AuthorizerSettings,
  options: {
    readonly acls: () => Acls;
    readonly logger: Logger;
    /** Whether allowed operations are logged too. */
    readonly logsAllowed: () => boolean;
    readonly clock: Clock;
  },
): { readonly ofRoutes: Authorization; readonly ofTopics: TopicRights } {
  const authorizer = new Authorizer(options.acls, settings);
  return {
    ofRoutes: (routes, services) => authorized(routes, { ...options, ...services, authorizer }),
    ofTopics: topicRights({ ...options, authorizer }),
  };
}
