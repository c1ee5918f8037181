import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { broker } from '../support/broker.ts';
import { consoleFor } from '../support/console.ts';

const VALIDATION = { configs: [{ definition: { name: 'transforms.hide.salt', type: 'PASSWORD' }, value: null }] };

test.each([
  ['validates', VALIDATION],
  ['cannot validate', undefined],
])(
  'if the worker %s, no secret of a connector reaches the page, and a mask keeps its secret',
  async (_, validation) => {
    const config = {
      'connector.class': 'Sink',
      pin: 'declared-1',
      'db.password': 'named-2',
      url: 'jdbc:x://u:inside-3@db/a',
      'transforms.hide.salt': 'nested-4',
      'transforms.hide.field': 'iban',
      topics: 'orders',
    };
    const trace = 'failed for declared-1, named-2, nested-4 and inside-3';
    const status = { connector: { state: 'RUNNING' }, tasks: [{ id: 0, state: 'FAILED', trace }] };
    const answers: Record<string, unknown> = {
      'GET /connectors': ['sink'],
      'GET /connectors?expand=status&expand=info': { sink: { status, info: { config } } },
      'GET /connectors/sink/config': config,
      'GET /connectors/sink/status': status,
      'GET /connector-plugins/Sink/config': [{ name: 'pin', type: 'PASSWORD' }],
      'PUT /connector-plugins/Sink/config/validate': validation,
    };
    let saved = '';
    const worker = createServer((request, response) => {
      const line = `${request.method} ${request.url}`;
      request.on('data', (body: Buffer) => line === 'PUT /connectors/sink/config' && (saved += body.toString()));
      request.on('end', () => response.end(JSON.stringify(answers[line] ?? {})));
    }).listen(0, '127.0.0.1');
    await once(worker, 'listening');
    try {
      const connectUrl = `http://127.0.0.1:${(worker.address() as AddressInfo).port}`;
      const { call } = await consoleFor((await broker({})).bootstrapServers, { connectUrl });
      const shown = await call('connector', { name: 'sink' });
      expect(JSON.stringify([shown, await call('connectors', {})])).not.toMatch(/declared-1|named-2|inside-3|nested-4/);
      expect(shown.config['transforms.hide.field'] === 'iban').toBe(validation !== undefined);
      answers['PUT /connector-plugins/Sink/config/validate'] = VALIDATION;
      await call('saveConnector', { name: 'sink', config: { ...shown.config, topics: 'other' } });
      expect(JSON.parse(saved)).toEqual({ ...config, topics: 'other', name: 'sink' });
      const moved = { ...shown.config, topics: shown.config['pin'] ?? '' };
      await expect(call('saveConnector', { name: 'sink', config: moved })).rejects.toThrow(
        'enter the whole value of topics',
      );
      await expect(call('connector', { name: '..' })).rejects.toThrow(/^invalid/);
    } finally {
      worker.closeAllConnections();
      worker.close();
    }
  },
);
