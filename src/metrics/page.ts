import type { Clock } from '../base/index.ts';
import { counter, gauge, type Family, type Labels, type Sample } from './family.ts';

/** The metrics in the text format of Prometheus. */
export interface MetricsPage {
  readonly contentType: string;
  /** Renders the page in pieces, one per turn of the event loop. Concurrent calls share one result. */
  render(): Promise<readonly Buffer[]>;
}

/** Maximum number of lines rendered in one turn of the event loop. */
const LINES_PER_TURN = 500;

/** Maximum number of omitted lines counted in one turn. */
const OMITTED_LINES_PER_TURN = 2_000;

/**
 * Creates a page with these families and the metrics of the process. Loads prom-client, which takes time and memory, so
 * call it on the first scrape.
 * @param prepare collects data before each rendering
 */
export async function metricsPage(
  families: readonly Family[],
  { clock, prepare }: { readonly clock: Clock; readonly prepare: () => Promise<void> },
): Promise<MetricsPage> {
  const turn = (): Promise<void> => new Promise((done) => clock.endOfTurn(done));
  await turn();
  const { Registry, collectDefaultMetrics } = await import('prom-client');
  await turn();
  const registry = new Registry();
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 60_000 });
  // Remove prom-client's event loop metrics: they reset with each scrape and need a timer.
  // `ottla_event_loop_delay_seconds` works with any number of scrapers.
  for (const { name } of registry.getMetricsAsArray())
    if (name.startsWith('nodejs_eventloop_lag')) registry.removeSingleMetric(name);
  let renderings = 0;
  let longestSliceMs = 0;
  const own: Family[] = [
    ...families,
    counter('ottla_metrics_scrapes_total', 'Rendered pages of metrics.', () => renderings),
    gauge(
      'ottla_metrics_longest_slice_seconds',
      'Longest time that rendering a page blocked the event loop.',
      () => longestSliceMs / 1_000,
    ),
  ];
  const render = async (): Promise<Buffer[]> => {
    renderings++;
    await prepare();
    const pieces: Buffer[] = [];
    const slice = async (work: () => string | Promise<string>): Promise<void> => {
      await turn();
      const startedMs = clock.elapsed();
      const text = await work();
      if (text !== '') pieces.push(Buffer.from(text));
      longestSliceMs = Math.max(longestSliceMs, clock.elapsed() - startedMs);
    };
    for (const { name } of registry.getMetricsAsArray())
      await slice(async () => {
        const text = await registry.getSingleMetricAsString(name);
        // Omit metrics without values.
        return text.split('\n', 3).length > 2 ? `${text}\n\n` : '';
      });
    for (const family of own) {
      const texts = familyTexts(family);
      for (let next: IteratorResult<string, string> | undefined; next?.done !== true;)
        await slice(() => (next = texts.next()).value);
    }
    return pieces;
  };
  let rendering: Promise<Buffer[]> | undefined;
  return {
    contentType: registry.contentType,
    render: () => (rendering ??= render().finally(() => (rendering = undefined))),
  };
}

/** The text of a family in parts, of which the last is returned. A family without series has no text. */
function* familyTexts(family: Family): Generator<string, string, undefined> {
  const { name, help, type, limit } = family;
  const maxLines = limit?.lines ?? Infinity;
  let text = '';
  let count = 0;
  for (const sample of family.samples()) {
    if (count === 0 && maxLines > 0) text = `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`;
    if (++count <= maxLines) text += lineOf(name, sample);
    if (count % (count <= maxLines ? LINES_PER_TURN : OMITTED_LINES_PER_TURN) !== 0) continue;
    yield text;
    text = '';
  }
  limit?.leftOut(Math.max(0, count - maxLines));
  return Math.min(count, maxLines) === 0 ? '' : `${text}\n`;
}

function lineOf(family: string, { metricName = family, labels, value }: Sample): string {
  return `${metricName}${labelsText(labels)} ${value}\n`;
}

const SPECIAL = /["\\\n]/g;

function labelsText(labels: Labels): string {
  let text = '';
  for (const name in labels) {
    const value = (labels[name] as string).replace(SPECIAL, (found) => (found === '\n' ? '\\n' : `\\${found}`));
    text += `${text === '' ? '{' : ','}${name}="${value}"`;
  }
  return text === '' ? '' : `${text}}`;
}
