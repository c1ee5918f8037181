import { emptyImage } from '../metadata/index.ts';
import { apiVersions } from './handlers/api-versions.ts';
import { saslAuthenticate } from './handlers/sasl-authenticate.ts';
import { saslHandshake } from './handlers/sasl-handshake.ts';
import type { Route } from './route.ts';

/** The routes of the controller listener of a voter that is not a running controller. */
export function voterRoutes(own: readonly Route[]): Route[] {
  const list: Route[] = [
    ...own,
    saslHandshake(),
    saslAuthenticate(),
    apiVersions({ routes: () => list, image: () => emptyImage(''), features: [] }),
  ];
  return list;
}
