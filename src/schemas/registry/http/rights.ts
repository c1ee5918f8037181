/**
 * Rights of an authorizer. Subjects have those of their topic, as with Confluent's Topic ACL Authorizer: Describe on the topic
 * allows reading its schemas, Write allows registering and changing them.
 */
import type { Context } from 'hono';
import type { HttpClient } from '../../../adapters/http/index.ts';
import { RegistryError } from '../registry-error.ts';
import type { Version } from '../state.ts';
import { parseSubject } from '../subject.ts';
import { SCHEMAS_TOPIC } from '../topic.ts';
import { originalClientOf } from './forwarding.ts';

export type Right = 'Describe' | 'Write';

/**
 * Whether a client has a right on a topic.
 * @param request method and path for the log of denials; undefined if a denial only shortens a list
 */
export type IsAuthorized = (client: HttpClient, right: Right, topic: string, request: string | undefined) => boolean;

/** The topic of a subject: `orders` for `orders-value`. Contexts and global settings belong to the topic of the registry. */
function topicOf(subject: string | null): string {
  let name = subject ?? '';
  // The registry can resolve `:.::.ctx:name` as `:.ctx:name`.
  while (name.startsWith(':.')) name = parseSubject(name).name;
  return name === '' ? SCHEMAS_TOPIC : name.replace(/-(key|value)$/, '');
}

export class Rights {
  readonly #isAuthorized: IsAuthorized | undefined;

  constructor(isAuthorized: IsAuthorized | undefined) {
    this.#isAuthorized = isAuthorized;
  }

  /** Whether there is no authorizer. */
  get areUnlimited(): boolean {
    return this.#isAuthorized === undefined;
  }

  /**
   * Throws RegistryError if the client does not have the right on a subject; null stands for contexts and global settings.
   * @param named the subject for the message
   */
  demand(context: Context, right: Right, subject: string | null, named = subject): void {
    const { method, path } = context.req;
    if (!this.#has(context, right, subject, `${method} ${path}`)) throw denied(right, named);
  }

  /** Whether a list shows a subject to the client. */
  shows(context: Context, subject: string): boolean {
    return this.#has(context, 'Describe', subject, undefined);
  }

  #has(context: Context, right: Right, subject: string | null, request: string | undefined): boolean {
    if (this.#isAuthorized === undefined) return true;
    const topic = topicOf(subject);
    const sender = context.env as HttpClient;
    if (!this.#isAuthorized(sender, right, topic, request)) return false;
    const original = originalClientOf(context);
    if (original === undefined) return true;
    return this.#isAuthorized(
      original,
      right,
      topic,
      request && `${request} forwarded by User:${sender.user ?? 'ANONYMOUS'}`,
    );
  }

  /** The first of the versions that the client may read. Otherwise throws a RegistryError that names no hidden subject. */
  readable(context: Context, versions: readonly Version[]): Version {
    const found = versions.find(({ subject }) => this.shows(context, subject));
    if (found === undefined) throw denied('Describe', null);
    return found;
  }
}

/** Confluent's code and message. */
function denied(right: Right, subject: string | null): RegistryError {
  const operation = right === 'Write' ? 'Write' : 'Read';
  return new RegistryError(
    40301,
    subject === null
      ? 'User is denied operation on this server.'
      : `User is denied operation ${operation} on Subject: ${subject}`,
  );
}
