import { expect, test } from '@jest/globals';
import { BrokerConfig } from '../config/index.ts';
import { ApiVersions } from '../wire/messages/index.ts';
import { controllerRoutes, type ControllerServices } from './controller-routes.ts';
import { route, type Route } from './route.ts';
import { routes, type Services } from './routes.ts';

/** No handler runs, so the routes need only these services. */
const services = {
  levels: {},
  config: () => BrokerConfig.from(new Map()).config,
  controller: { serveLog: () => undefined, waitingCandidates: new Set() },
  voterRoutes: [],
} as unknown as Services & ControllerServices;

/** The versions that a route gets wrong: each version of its message is either served or declined, and no other is. */
function undecided({ name, request, versions: [first, last], declined }: Route): string[] {
  const [lowest, highest] = request.versions;
  return Array.from({ length: Math.max(highest, last) + 2 }, (_, version) => version)
    .filter((version) => {
      const decisions = Number(version >= first && version <= last) + Number(version in declined);
      return decisions !== Number(version >= lowest && version <= highest);
    })
    .map((version) => `${name} ${version}`);
}

test.each([
  ['broker', routes],
  ['controller', controllerRoutes],
])('each route of a %s serves or declines every version of its message', (_, routesOf) => {
  expect(routesOf(services).flatMap(undecided)).toEqual([]);
});

test('a version that a newer Kafka adds to a message is reported, and not advertised', () => {
  const newer = { ...ApiVersions, request: { ...ApiVersions.request, shape: {}, versions: [0, 6] as const } };
  const unchanged = route(newer, { versions: [0, 5] }, () => ({ errorCode: 0, apiKeys: [] }));
  expect(unchanged.advertised).toEqual([0, 5]);
  expect(undecided(unchanged)).toEqual(['ApiVersions 6']);
});
