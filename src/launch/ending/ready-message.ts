/** The ready event as text, for people and their scripts. */
import { formatAddress } from '../../adapters/http/index.ts';
import type { StartOptions } from '../../settings/index.ts';
import type { ReadyEvent } from './ready-event.ts';

export function readyMessage(ready: ReadyEvent): string {
  if (ready.kind === 'voter') return `This voter is ready and has no work: ${ready.notes.join()}\n`;
  const at = (words: string, url: string | undefined): string[] => (url ? [`${words} on ${url}`] : []);
  const lines = [
    ...(ready.controlUrl === undefined ? [] : [`Control API: ${ready.controlUrl}/openapi.json`]),
    ...listenerLines(ready),
    ...(ready.projectFile === undefined ? [] : [`Using ${ready.projectFile}`]),
    ...ready.notes,
    ...at('Metrics and health are', ready.metricsUrls?.join(', ')),
    ...at('The schema registry is', ready.registryUrl),
    ...at('The HTTP proxy is', ready.proxyUrl),
    ...at('The console is', ready.consoleUrl),
    ...ready.advice,
    ...(ready.compose?.lines ?? []),
  ];
  return `${lines.join('\n')}\n`;
}

/** A package gets the event after the text, which it keeps for the report of a failure. */
export const readyOutput = (ready: ReadyEvent, { readyEvent }: StartOptions): string =>
  readyMessage(ready) + (readyEvent === undefined ? '' : `${JSON.stringify(ready)}\n`);

function listenerLines({ kind, nodes, dataFolders, elapsedMs }: ReadyEvent): string[] {
  const data = `data in ${dataFolders.join(', ') || 'memory'}${elapsedMs === undefined ? '' : ` (${elapsedMs} ms)`}`;
  const listeners = nodes.flat();
  if (kind !== 'cluster')
    return [
      `${kind === 'broker' ? 'Ottla' : 'The Ottla controller'} is ready on ${listeners.map(formatAddress).join(', ')}, ${data}`,
      ...listeners.flatMap((each) =>
        each.advertised ? `Clients of ${formatAddress(each)} connect to ${formatAddress(each.advertised)}` : [],
      ),
    ];
  const [[, first = []] = [], ...others] = Map.groupBy(listeners, ({ name }) => name);
  return [
    `Ottla is ready: ${nodes.length} ${nodes.length === 1 ? 'broker' : 'brokers'} on ${first.map(formatAddress).join()}, ${data}`,
    ...others.map(([name, all]) => `Listener ${name} is on ${all.map(formatAddress).join()}`),
  ];
}
