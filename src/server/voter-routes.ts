import { emptyImage } from '../metadata/index.ts';
import { DescribeVoter, type Input } from '../wire/index.ts';
import { apiVersions } from './handlers/api-versions.ts';
import { saslAuthenticate } from './handlers/sasl-authenticate.ts';
import { saslHandshake } from './handlers/sasl-handshake.ts';
import { route, type Route } from './route.ts';

/** The routes of the controller listener of a voter that is not a running controller. */
export function voterRoutes(describe: () => Input<typeof DescribeVoter.response>): Route[] {
  const list: Route[] = [
    route(DescribeVoter, {}, describe),
    saslHandshake(),
    saslAuthenticate(),
    apiVersions({ routes: () => list, image: () => emptyImage(''), features: [] }),
  ];
  return list;
}
