import { nextTurn, Slots, type Clock } from '../base/index.ts';
import { counter, gauge, type Family, type Labels, type Sample } from './family.ts';

/** The metrics in the text format of Prometheus. */
export interface MetricsPage {
  readonly contentType: string;
  /**
   * Collects the data, which concurrent calls share. Each piece of the page is rendered when it is requested, because whole pages
   * of many MB would cause full garbage collections.
   */
  render(): Promise<AsyncIterable<string>>;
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
  const turns = new Slots(1);
  /** All scrapes together get one call in each turn of the event loop. */
  const inTurn = <T>(work: () => T | Promise<T>): Promise<T> =>
    turns.run(async () => {
      await nextTurn(clock);
      return work();
    });
  const { processMetrics } = await inTurn(() => import('./process-metrics.ts'));
  const ofProcess = await inTurn(processMetrics);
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
  const slice = (work: () => string | Promise<string>): Promise<string> =>
    inTurn(async () => {
      const startedMs = clock.elapsed();
      const text = await work();
      longestSliceMs = Math.max(longestSliceMs, clock.elapsed() - startedMs);
      return text;
    });
  async function* pieces(): AsyncGenerator<string, void, undefined> {
    for (const metric of ofProcess) yield slice(metric);
    for (const family of own) {
      const texts = familyTexts(family);
      for (let next: IteratorResult<string, string> | undefined; next?.done !== true;)
        yield slice(() => (next = texts.next()).value);
    }
  }
  let preparing: Promise<void> | undefined;
  return {
    contentType: 'text/plain; version=0.0.4; charset=utf-8',
    render: async () => {
      renderings++;
      await (preparing ??= prepare().finally(() => (preparing = undefined)));
      return pieces();
    },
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
