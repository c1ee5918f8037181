import { afterEach } from '@jest/globals';
import { silentLogger } from '../../src/base/index.ts';
import type { AllCalls, ImportStep, PlanCalls } from '../../src/front-ends/console/api.ts';
import { openConsole, type ConsoleTarget, type OpenConsole } from '../../src/front-ends/console/index.ts';

const opened: OpenConsole[] = [];
afterEach(() => Promise.all(opened.splice(0).map((each) => each.close())));

/** Calls a console as its page does. The calls reject with `kind: message`. */
export function callsTo(url: string, session = '') {
  async function post<T>(path: string, body: string | Buffer): Promise<T> {
    const response = await fetch(`${url}/api/${path}`, {
      method: 'POST',
      headers: { 'x-ottla-session': session },
      body,
    });
    const json = (await response.json()) as T & { kind: string; message: string };
    if (!response.ok) throw new Error(`${json.kind}: ${json.message}`);
    return json;
  }
  const call = <Name extends keyof AllCalls>(name: Name, input: AllCalls[Name]['input']) =>
    post<AllCalls[Name]['output']>(name, JSON.stringify(input));
  /** Confirms a plan immediately, and resolves to the sentence about the result. Rejects with its obstacle. */
  async function change<Name extends keyof PlanCalls>(name: Name, input: AllCalls[Name]['input']): Promise<string> {
    const { planId, obstacle } = await call(name, input);
    if (obstacle !== undefined) throw new Error(`obstacle: ${obstacle}`);
    const answer = await call('confirm', { planId });
    if ('plan' in answer) throw new Error(`outdated: ${answer.plan.effects.join(' ')}`);
    return answer.done;
  }
  const checkFile = (topic: string, file: string | Buffer, more = '') =>
    post<{ importId: string; count: number }>(
      `importRecords?topic=${topic}&partitions=keep&timestamps=keep${more}`,
      file,
    );
  /** Resolves to the last step. */
  async function importFile(topic: string, file: string | Buffer, more = ''): Promise<ImportStep> {
    const { importId } = await checkFile(topic, file, more);
    for (;;) {
      const step = await call('importStep', { importId });
      if (step.isDone) return step;
    }
  }
  return { post, call, change, checkFile, importFile };
}

export async function signedIn(url: string, user = '', password = '') {
  return callsTo(url, (await callsTo(url).call('signIn', { user, password })).token);
}

/** A console that reaches the brokers over sockets, until the end of the test. */
export async function consoleFor(bootstrapServers: string, more: Partial<ConsoleTarget> = {}) {
  const properties = new Map([['bootstrap.servers', bootstrapServers]]);
  const target = () => ({ properties, mechanisms: undefined, registry: undefined, ...more });
  const own = await openConsole({ host: '127.0.0.1', port: 0, target, logger: silentLogger });
  opened.push(own);
  return callsTo(own.url);
}
