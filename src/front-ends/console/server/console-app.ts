import type { Logger } from '../../../base/index.ts';
import { readBody, type HttpClient, type RequestHandler } from '../../../adapters/http/index.ts';
import { check, type Schema } from '../../../input/index.ts';
import type { Calls, Status } from '../api.ts';
import type { ConsoleTarget } from '../target.ts';
import type { Handlers } from './call.ts';
import { accessCalls } from './calls/access.ts';
import { activityCalls } from './calls/activity.ts';
import { clusterCalls } from './calls/cluster.ts';
import { connectCalls } from './calls/connect.ts';
import { checkControl, controlCalls } from './calls/control.ts';
import { deadLetterCalls } from './calls/dead-letters.ts';
import { groupCalls } from './calls/groups.ts';
import { moveCalls } from './calls/moves.ts';
import { planCalls } from './calls/plans.ts';
import { importRecords, producingCalls } from './calls/producing.ts';
import { recordCalls } from './calls/records.ts';
import { rightsCalls } from './calls/rights.ts';
import { schemaCalls } from './calls/schemas.ts';
import { topicCalls } from './calls/topics.ts';
import { transactionCalls } from './calls/transactions.ts';
import { IMPORT, INPUTS, SIGN_IN, type Input } from './inputs.ts';
import { PageFiles, SAFETY_HEADERS } from './page-files.ts';
import { checkReadOnly } from './read-only.ts';
import { checking, failureOf, Refusal, STATUS } from './refusal.ts';
import type { Session } from './session.ts';
import { Sessions } from './sessions.ts';

const HANDLERS: Handlers<keyof Calls> = {
  ...clusterCalls,
  ...topicCalls,
  ...recordCalls,
  ...producingCalls,
  ...groupCalls,
  ...transactionCalls,
  ...schemaCalls,
  ...accessCalls,
  ...activityCalls,
  ...controlCalls,
  ...rightsCalls,
  ...deadLetterCalls,
  ...moveCalls,
  ...planCalls,
  ...connectCalls,
};

const KIB = 1024;
const MAX_SIGN_IN_BYTES = 64 * KIB;
const MAX_CALL_BYTES = 16 * KIB * KIB;
const MAX_FILE_BYTES = 64 * KIB * KIB;

/** Serves the page and answers its calls. */
export class ConsoleApp {
  readonly #target: ConsoleTarget;
  readonly #logger: Logger;
  readonly #hasProxy: boolean;
  readonly #sessions: Sessions;
  readonly #files = new PageFiles();
  #isUsed = false;

  /** @param hasProxy whether browsers reach the console through a proxy, which hides their addresses */
  constructor(target: ConsoleTarget, logger: Logger, hasProxy: boolean) {
    this.#hasProxy = hasProxy;
    this.#target = target;
    this.#logger = logger;
    this.#sessions = new Sessions(target);
  }

  readonly answer: RequestHandler = async (request, client) => {
    try {
      if (request.method === 'GET' || request.method === 'HEAD') return await this.#files.answer(request);
      // The first call starts the watch of clients. `ottla status` only gets the page.
      if (!this.#isUsed) void this.#target.activity?.();
      this.#isUsed = true;
      return json(200, await this.#call(request, client));
    } catch (error) {
      const failure = failureOf(error as Error);
      if (failure.kind === 'failed' && !request.signal.aborted) this.#logger.error('the console failed', { error });
      return json(STATUS[failure.kind], failure);
    }
  };

  close(): void {
    this.#sessions.close();
  }

  async #call(request: Request, client: HttpClient): Promise<unknown> {
    const { pathname, searchParams } = new URL(request.url);
    const name = request.method === 'POST' && pathname.startsWith('/api/') ? pathname.slice('/api/'.length) : '';
    // Not a cookie, which a browser would also send to the other ports of this machine.
    const token = request.headers.get('x-ottla-session') ?? '';
    if (name === 'signIn') {
      const { user, password } = await inputOf(SIGN_IN, request, MAX_SIGN_IN_BYTES);
      return { token: await this.#sessions.signIn(user, password, client.address) };
    }
    if (name === 'signOut') return this.#sessions.signOut(token);
    const session = await this.#sessions.find(token, client);
    if (name === 'status') return this.#status(session === undefined, session?.identity.user);
    if (session === undefined) throw new Refusal('signIn', 'Sign in first.');
    if (name !== 'importRecords' && !Object.hasOwn(HANDLERS, name))
      throw new Refusal('missing', 'there is no such call');
    checkReadOnly(this.#target, name);
    if (name === 'importRecords')
      return importRecords(
        session,
        await checking(() => check(IMPORT, Object.fromEntries(searchParams), 'the request')),
        await bodyOf(request, MAX_FILE_BYTES),
      );
    const needsControl =
      Object.hasOwn(controlCalls, name) && (name !== 'findings' || this.#target.findings === undefined);
    if (needsControl) checkControl(this.#target.control, request, client, this.#hasProxy);
    return handle(name as keyof Calls, session, request);
  }

  #status(needsSignIn: boolean, user: string | undefined): Status {
    const { properties, control, findings, connectUrl, isReadOnly = false } = this.#target;
    return {
      needsSignIn,
      user: user ?? null,
      bootstrapServers: properties.get('bootstrap.servers') ?? '',
      isSecured: (properties.get('security.protocol') ?? 'PLAINTEXT').toUpperCase() !== 'PLAINTEXT',
      hasControl: control !== undefined,
      hasFindings: findings !== undefined,
      hasConnect: connectUrl !== undefined,
      isReadOnly,
    };
  }
}

const json = (status: number, body: unknown): Response =>
  Response.json(body ?? null, { status, headers: { ...SAFETY_HEADERS, 'cache-control': 'no-store' } });

async function bodyOf(request: Request, maxBytes: number): Promise<Buffer> {
  const body = await checking(() => readBody(request, maxBytes));
  if (body !== undefined) return body;
  const limit = maxBytes < KIB * KIB ? `${maxBytes / KIB} KiB` : `${maxBytes / KIB / KIB} MiB`;
  throw new Refusal('invalid', `the console takes at most ${limit} at once`);
}

async function handle<Name extends keyof Calls>(name: Name, session: Session, request: Request): Promise<unknown> {
  return HANDLERS[name](session, await inputOf(INPUTS[name] as Schema<Input<Name>>, request, MAX_CALL_BYTES));
}

async function inputOf<T>(schema: Schema<T>, request: Request, maxBytes: number): Promise<T> {
  const body = await bodyOf(request, maxBytes);
  return checking(() => check(schema, JSON.parse(body.toString() || '{}'), 'the request'));
}
