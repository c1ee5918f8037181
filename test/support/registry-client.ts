/** Starts a schema registry for tests, and sends requests to it. */
import { afterAll, beforeAll } from '@jest/globals';
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';

export const REGISTRY_TYPE = 'application/vnd.schemaregistry.v1+json';

export interface Answer {
  readonly status: number;
  readonly body: unknown;
}

/** @param body a string is sent unchanged, other values as JSON */
export type Send = (
  method: string,
  path: string,
  body?: unknown,
  headers?: Readonly<Record<string, string>>,
) => Promise<Answer>;

/** Starts a registry for all tests of a file. Returns a function that sends requests to it. */
export function registryOfFile(): Send {
  let broker: TestBroker;
  beforeAll(async () => {
    broker = await startBroker({ schemaRegistry: true });
  });
  afterAll(() => broker.stop());
  return async (method, path, body, headers = {}) => {
    const response = await fetch(`${broker.schemaRegistryUrl}${path}`, {
      method,
      headers: { 'content-type': REGISTRY_TYPE, ...headers },
      ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
    });
    const text = await response.text();
    return { status: response.status, body: text === '' ? undefined : JSON.parse(text) };
  };
}

/** The expected response to a rejected request. */
export const refusal = (code: number): object => ({
  status: Number(String(code).slice(0, 3)),
  body: { error_code: code },
});
