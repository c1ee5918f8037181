import type { MetadataImage } from '../../metadata/index.ts';
import { DeleteTopics } from '../../wire/messages/index.ts';
import type { Exchange } from './exchange.ts';

/**
 * The reads that probably found nothing because of a mistake in the test. A read cannot fail at once, because a right test can repeat it
 * until its application has created the topic, so the verdict comes at the end of the test.
 */
export class EmptyReads {
  readonly #image: () => MetadataImage | undefined;
  /** Topics that have existed, and are therefore not misspelt. */
  readonly #known = new Set<string>();
  /** Each error has the stack of its read. */
  readonly #byTopic = new Map<string, Error>();
  readonly #byMatch = new Map<string, Error>();

  constructor(image: () => MetadataImage | undefined) {
    this.#image = image;
  }

  requested(exchange: Exchange): void {
    if (exchange.bodyOf(DeleteTopics.request) !== undefined) this.noteTopics();
  }

  /** Call it before topics can disappear. */
  noteTopics(): void {
    for (const { name } of this.#image()?.topics ?? []) this.#known.add(name);
  }

  hasExisted(topic: string): boolean {
    return this.#known.has(topic);
  }

  doubtTopic(topic: string, reason: string): void {
    this.#byTopic.set(topic, new Error(`a read of ${topic} found nothing, and the topic was never created. ${reason}`));
  }

  /** @param read names the topic and the match */
  doubtMatch(read: string, reason: string): void {
    this.#byMatch.set(read, new Error(`a read of ${read} found nothing. ${reason}`));
  }

  trustMatch(read: string): void {
    this.#byMatch.delete(read);
  }

  /** Returns the first doubt that still holds, and forgets all. */
  takeMistake(): Error | undefined {
    if (this.#byTopic.size > 0) this.noteTopics();
    const ofTopic = [...this.#byTopic].find(([topic]) => !this.hasExisted(topic))?.[1];
    const [ofMatch] = this.#byMatch.values();
    this.#byTopic.clear();
    this.#byMatch.clear();
    return ofTopic ?? ofMatch;
  }
}
