/** What the end of a run says about its containers. */
import { printable } from '../../../base/index.ts';
import type { HostedContainer } from './container.ts';

export class Summary {
  readonly #hosted = new Map<string, Set<string>>();
  readonly #forwarded = new Set<string>();
  readonly #lines = new Set<string>();

  readonly #print: ((line: string) => void) | undefined;

  /** @param print gets each line at once, for a JVM, which has ended before the summary */
  constructor(print: ((line: string) => void) | undefined) {
    this.#print = print;
  }

  hosted({ id, service }: HostedContainer, what: string): void {
    this.#print?.(printable(`${service.image} is Ottla, as ${what}`));
    this.#hosted.getOrInsertComputed(`${service.image} as ${what}`, () => new Set()).add(id);
  }

  forwarded(image: string): void {
    this.#forwarded.add(image);
  }

  /** A setting without effect. The log of the container gets it too. */
  note(container: HostedContainer, text: string): void {
    container.log.print(`ottla: ${text}\n`);
    this.add(`${container.service.image}: ${text}`);
  }

  retract({ service }: HostedContainer, text: string): void {
    this.#lines.delete(printable(`${service.image}: ${text}`));
  }

  /** Also for the end, because a test may ignore an exit code or a status. */
  refused({ service }: HostedContainer, text: string): void {
    this.add(`Refused in ${service.image}: ${text}`);
  }

  add(line: string): void {
    if (!this.#lines.has(printable(line))) this.#print?.(printable(line));
    this.#lines.add(printable(line));
  }

  get lines(): string[] {
    const hosted = [...this.#hosted].map(([what, { size }]) => (size === 1 ? what : `${what} (${size} containers)`));
    return [
      hosted.length === 0 ? 'No container was Ottla' : printable(`These containers were Ottla: ${hosted.join(', ')}`),
      ...(this.#forwarded.size === 0
        ? []
        : [printable(`These went to the engine: ${[...this.#forwarded].join(', ')}`)]),
      ...this.#lines,
    ];
  }
}
