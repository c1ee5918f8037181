/** The report of `ottla run --coverage` (docs/testing/coverage.md). */
import { counted, printable, shortened } from '../../base/index.ts';
import { errorName } from '../../wire/index.ts';
import { apis } from '../../wire/messages/index.ts';
import type { CountedEvent } from './counts.ts';
import { SURVIVABLE } from './survivable-errors.ts';

type Events = readonly (CountedEvent & { readonly count: number })[];
type Sums = Readonly<Record<string, number>>;

interface ClientCoverage {
  readonly clientId: string;
  readonly software: string | null;
  /** The requests by version, and the errors by name. */
  readonly apis: Readonly<Record<string, { readonly versions: Sums; readonly errors: Sums }>>;
}

interface Coverage {
  readonly requests: number;
  readonly clients: readonly ClientCoverage[];
  readonly neverMet: readonly {
    readonly clientId: string;
    readonly api: string;
    readonly error: string;
    readonly rule: object;
  }[];
  readonly removedVersions: readonly {
    readonly api: string;
    readonly version: number;
    readonly removedIn: string;
    readonly clientIds: readonly string[];
  }[];
  /** The names and versions of the libraries that cannot sign in to Kafka 4 with SCRAM. */
  readonly failingScram: readonly string[];
}

const MAX_PRINTED_CLIENTS = 10;

const groups = (events: Events, keyOf: (event: CountedEvent) => string): [string, Events][] =>
  [...Map.groupBy(events, keyOf)].sort(([one], [other]) => one.localeCompare(other, 'en', { numeric: true }));
const sum = (events: Events): number => events.reduce((total, { count }) => total + count, 0);
const sums = (events: Events, keyOf: (event: CountedEvent) => string): Sums =>
  Object.fromEntries(groups(events, keyOf).map(([key, equal]) => [key, sum(equal)]));
const requestsIn = (events: Events): Events => events.filter(({ code }) => code === undefined);
const errorsIn = (events: Events): Sums =>
  sums(
    events.filter(({ code }) => code !== undefined),
    ({ code = 0 }) => errorName(code),
  );

export function coverageOf(events: Events): Coverage {
  const clients = groups(events, ({ software, clientId }) => JSON.stringify([software, clientId])).map(([key, own]) => {
    const [software, clientId] = JSON.parse(key) as [string | null, string];
    const used = groups(own, ({ api }) => api).map(
      ([api, ofApi]) =>
        [
          api,
          { versions: sums(requestsIn(ofApi), ({ version }) => String(version)), errors: errorsIn(ofApi) },
        ] as const,
    );
    return { clientId, software, apis: Object.fromEntries(used) };
  });
  const byApi = groups(events, ({ api }) => api);
  return {
    requests: sum(requestsIn(events)),
    clients,
    neverMet: groups(events, ({ clientId }) => clientId).flatMap(([clientId, own], _, all) =>
      groups(own, ({ api }) => api)
        .flatMap(([api, ofApi]) => neverMet(api, ofApi))
        .map(({ rule, ...open }) => ({
          clientId,
          ...open,
          rule: all.length > 1 && clientId !== '' ? { ...rule, clientId } : rule,
        })),
    ),
    failingScram: [...new Set(clients.flatMap(({ software }) => software ?? []))].filter(isOldLibrdkafka),
    removedVersions: byApi.flatMap(([api, ofApi]) => {
      const [lowest = 0] = [...apis.values()].find(({ name }) => name === api)?.request.versions ?? [];
      const removed = requestsIn(ofApi).filter(({ version }) => version >= 0 && version < lowest);
      return groups(removed, ({ version }) => String(version)).map(([version, senders]) => ({
        api,
        version: Number(version),
        // KIP-896; the early access of share groups ended with 4.1.
        removedIn: api.startsWith('Share') ? '4.1' : '4.0',
        clientIds: [...new Set(senders.map(({ clientId }) => clientId))],
      }));
    }),
  };
}

/** Before 2.6.1, it repeats its nonce, which Apache Kafka 4 refuses (CVE-2024-56128). Its bindings have `rdkafka-VERSION` in theirs. */
function isOldLibrdkafka(software: string): boolean {
  const [, version] = /rdkafka[ -]v?(\d+\.\d+\.\d+)(?!.*rdkafka)/.exec(software) ?? [];
  return version !== undefined && version.localeCompare('2.6.1', 'en', { numeric: true }) < 0;
}

/** @param events those of one client */
function neverMet(api: string, events: Events): Omit<Coverage['neverMet'][number], 'clientId'>[] {
  const met = errorsIn(events);
  const requests = requestsIn(events);
  return (SURVIVABLE[api] ?? []).flatMap(({ error, since = 0, trait, handled }) => {
    const fitting = requests.filter(
      ({ version, traits }) => version >= since && (trait === undefined || traits?.includes(trait)),
    );
    if (error in met || fitting.length === 0) return [];
    // An older version does not have the error.
    const version = requests.some((each) => each.version < since)
      ? Math.max(...fitting.map((each) => each.version))
      : undefined;
    return { api, error, rule: { api, version, error, handled, times: 1 } };
  });
}

/** In short, with one line for all clients of one software. */
export function describeCoverage(
  { requests, clients, neverMet: open, removedVersions, failingScram }: Coverage,
  file: string,
): string {
  if (requests === 0) return `${file} has no coverage, because no client has connected`;
  const bySoftware = Map.groupBy(clients, ({ software, clientId }) => software ?? `client ${JSON.stringify(clientId)}`);
  const named = (some: readonly ClientCoverage[], part: 'versions' | 'errors'): string[] =>
    [
      ...Map.groupBy(
        some.flatMap((client) => Object.entries(client.apis)),
        ([api]) => api,
      ),
    ].flatMap(([api, uses]) => {
      const names = [...new Set(uses.flatMap(([, use]) => Object.keys(use[part])))];
      return names.length === 0 ? [] : `${api} ${names.join(part === 'versions' ? '/' : ', ')}`;
    });
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];
  return [
    `the coverage of ${counted(requests, 'request')} is in ${file}`,
    ...section(
      'Versions that a later release has removed:',
      removedVersions.map(
        ({ api, version, removedIn, clientIds }) =>
          `${api} ${version} in Kafka ${removedIn}, sent by ${shortened(
            clientIds.map((id) => JSON.stringify(id)),
            MAX_PRINTED_CLIENTS,
          ).join(', ')}`,
      ),
    ),
    ...section(
      'Libraries whose SCRAM fails on Kafka 4, because it needs librdkafka 2.6.1:',
      failingScram.map(printable),
    ),
    ...section(
      'APIs and versions:',
      shortened(
        [...bySoftware].map(([name, some]) => `${printable(name)}: ${named(some, 'versions').join(', ')}`),
        MAX_PRINTED_CLIENTS,
      ),
    ),
    ...section('Errors that the clients have received:', named(clients, 'errors')),
    ...shortened([...Map.groupBy(open, ({ clientId }) => clientId).keys()], MAX_PRINTED_CLIENTS).flatMap((id, at) =>
      at >= MAX_PRINTED_CLIENTS
        ? id
        : section(
            `Errors that client ${JSON.stringify(id)} must survive, and has not got in any test. Below each list is a fault rule that causes its first error:`,
            [
              ...Map.groupBy(
                open.filter(({ clientId }) => clientId === id),
                ({ api }) => api,
              ),
            ].flatMap(([api, errors]) => [
              `${api} ${errors.map(({ error }) => error).join(', ')}`,
              `  ${JSON.stringify(errors[0]?.rule)}`,
            ]),
          ),
    ),
  ].join('\n');
}
