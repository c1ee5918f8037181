/** The summary of the containers, which is printed at the end of a run. */
import { printable } from '../../base/index.ts';
import { dockerAdvice } from '../../containers/image/index.ts';
import type { HostedContainer } from './container.ts';

/** A server that runs for weeks forgets its oldest lines. */
const MAX_LINES = 1_000;

export class Summary {
  readonly #hosted = new Map<string, number>();
  readonly #counted = new WeakSet<HostedContainer>();
  readonly #forwarded = new Set<string>();
  /** With the id of the container, for a note that only one has. */
  readonly #lines = new Map<string, string | undefined>();

  readonly #print: ((line: string) => void) | undefined;

  /** @param print gets each line at once, for a JVM, which has ended before the summary, and for the log of a project */
  constructor(print: ((line: string) => void) | undefined) {
    this.#print = print;
  }

  hosted(container: HostedContainer, what: string): void {
    const key = `${container.creation.Image} as ${what}`;
    this.#print?.(printable(`${container.creation.Image} is Ottla, as ${what}`));
    if (!this.#counted.has(container)) this.#hosted.set(key, (this.#hosted.get(key) ?? 0) + 1);
    this.#counted.add(container);
  }

  forwarded(image: string): void {
    if (this.#forwarded.size < MAX_LINES) this.#forwarded.add(image);
  }

  /** A setting without effect. The log of the container gets it too. */
  note(container: HostedContainer, text: string): void {
    container.log.print(`ottla: ${text}\n`);
    this.add(`${container.creation.Image}: ${text}`, container.id);
  }

  /** Takes back the notes of a container whose broker starts again with other settings. */
  retract({ id }: HostedContainer): void {
    for (const [line, owner] of this.#lines) if (owner === id) this.#lines.delete(line);
  }

  /** The summary gets it too, because a test may ignore an exit code or a status. */
  refused({ creation }: HostedContainer, text: string): void {
    this.add(`Refused in ${creation.Image}: ${text}`);
    this.add(dockerAdvice(creation.Image));
  }

  add(text: string, owner?: string): void {
    const line = printable(text);
    const isNew = !this.#lines.has(line);
    if (isNew) this.#print?.(line);
    this.#lines.set(line, isNew || this.#lines.get(line) === owner ? owner : undefined);
    if (this.#lines.size > MAX_LINES) this.#lines.delete(this.#lines.keys().next().value ?? '');
  }

  get lines(): string[] {
    const hosted = [...this.#hosted].map(([what, count]) => (count === 1 ? what : `${what} (${count} containers)`));
    return [
      hosted.length === 0
        ? 'Ottla has replaced no container'
        : printable(`Ottla has replaced these containers: ${hosted.join(', ')}`),
      ...(this.#forwarded.size === 0
        ? []
        : [printable(`These went to the engine: ${[...this.#forwarded].join(', ')}`)]),
      ...this.#lines.keys(),
    ];
  }
}
