/**
 * Generates docs/reference/protocol.md: all APIs of Apache Kafka 4.4, and the versions that Ottla supports according to
 * its routes.
 *   node scripts/protocol-coverage.ts           writes the page
 *   node scripts/protocol-coverage.ts --check   exits with 1 if the page is not up to date
 */
import { BrokerConfig } from '../src/config/index.ts';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { routes, type Services } from '../src/server/index.ts';
import { apis } from '../src/wire/messages/index.ts';
import { checkedRights } from './checked-rights.ts';

const file = fileURLToPath(new URL('../docs/reference/protocol.md', import.meta.url));

/** Placeholder for the services: routes are created, but their handlers never run. */
const placeholder = { levels: {} } as Services;

const range = ([low, high]: readonly [number, number]): string => (low === high ? `${low}` : `${low}-${high}`);

export function protocolPage(): string {
  const served = new Map(
    routes({
      ...placeholder,
      config: () => BrokerConfig.from(new Map()).config,
    }).map((route) => [route.apiKey, route]),
  );
  const rows = [...apis.values()]
    .filter(({ listeners }) => listeners.includes('broker'))
    .sort((a, b) => a.apiKey - b.apiKey)
    .map(({ apiKey, name, request }) => {
      const route = served.get(apiKey);
      const right = route === undefined ? '' : checkedRights(route);
      return `| ${apiKey} | ${name} | ${range(request.versions)} | ${route === undefined ? '' : range(route.versions)} | ${right} |`;
    });
  return `# APIs and versions

Generated from the routes and the message definitions by \`npm run docs\`. ApiVersions returns only the
versions that are served, with one exception: Produce is advertised from version 0 and served from version 3, as in Apache
Kafka, because librdkafka needs that. The last column has the rights that an authorizer checks for a typical request. A right on the cluster
replaces the same right on single topics and groups
([Security](../operating/security.md#acls)).

${served.size} of ${rows.length} APIs of the broker's listeners get a response, but these cannot do their work:

| API | result |
| --- | --- |
| AddRaftVoter, RemoveRaftVoter | An Ottla controller refuses them with UNSUPPORTED_VERSION, because its configs determine the [voters](../operating/controllers.md). An Ottla broker forwards them to controllers of Apache Kafka |
| StreamsGroupTopologyDescriptionUpdate | refused, as by Apache Kafka without a plug-in for it |

InitProducerId lacks version 6, so there is no two-phase commit (KIP-939).

| key | API | versions in Kafka 4.4 | served | rights |
| --: | --- | --- | --- | --- |
${rows.join('\n')}
`;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  if (!process.argv.includes('--check')) writeFileSync(file, protocolPage());
  else if (readFileSync(file, 'utf8') !== protocolPage()) {
    console.error('docs/reference/protocol.md is not up to date: npm run docs');
    process.exit(1);
  }
}
