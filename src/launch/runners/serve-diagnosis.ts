/** Lets `ottla explain` ask a detached broker. A request is one line: the token of the project's record, and JSON. So is the response. */
import { messageOf, systemRandom } from '../../base/index.ts';
import { afterToken, listenForLines } from '../../adapters/network/index.ts';
import type { DiagnosisEndpoint } from '../../project/index.ts';
import type { Diagnosis } from './diagnosis.ts';

const LIMITS = { maxLength: 100_000, timeoutMs: 10_000 };

export async function serveDiagnosis(diagnosis: Diagnosis): Promise<DiagnosisEndpoint> {
  const token = systemRandom.bytes(16).toString('hex');
  const answer = async (request: string): Promise<object> => {
    const { operation, group } = JSON.parse(request) as { readonly operation: string; readonly group?: string };
    if (operation === 'findings') return { findings: await diagnosis.findings() };
    return group === undefined ? { brokers: await diagnosis.activity() } : { lines: await diagnosis.explain(group) };
  };
  const port = await listenForLines(LIMITS, (line, connection) => {
    const request = afterToken(line, token);
    if (request === undefined) return connection.end();
    void answer(request)
      .catch((error: unknown) => ({ error: messageOf(error) }))
      .then((result) => connection.write(`${JSON.stringify(result)}\n`))
      .finally(connection.end);
  });
  return { port, token };
}
