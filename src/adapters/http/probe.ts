import type { ClientRequest, RequestOptions } from 'node:http';

/** A listener loads its code before it answers or shakes hands, so a refusal is an answer too. The request has no secret. */
export function answersHttp(url: string, timeoutMs: number): Promise<boolean> {
  const http = process.getBuiltinModule(url.startsWith('https:') ? 'node:https' : 'node:http') as {
    request(url: string, options: RequestOptions & { readonly rejectUnauthorized: boolean }): ClientRequest;
  };
  return new Promise((answers) => {
    const sent = http.request(url, { method: 'HEAD', agent: false, timeout: timeoutMs, rejectUnauthorized: false });
    const end = (isAnswer: boolean): void => {
      answers(isAnswer);
      sent.destroy();
    };
    sent.on('socket', (socket) => socket.on('secureConnect', () => end(true)));
    sent.on('response', ({ statusCode = 500 }) => end(statusCode < 500));
    sent.on('timeout', () => end(false)).on('error', (error) => end(/certificate/.test(error.message)));
    sent.end();
  });
}
