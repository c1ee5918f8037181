import { expect, test } from '@jest/globals';
import { fc } from '../../../test/kit/fast-check.ts';
import { dependencyOf, variableOf } from './dependencies.ts';

test.each([
  [
    'postgres://shop:p@ss@db:5433/shop?sslmode=disable',
    'db 5433',
    'postgres://shop:p@ss@127.0.0.1:7/shop?sslmode=disable',
  ],
  ['postgresql+asyncpg://localhost/shop', 'localhost 5432', 'postgresql+asyncpg://localhost:7/shop'],
  ['jdbc:sqlserver://db:1433;user=shop', 'db 1433', 'jdbc:sqlserver://127.0.0.1:7;user=shop'],
  ['REDIS://[::1]', '::1 6379', 'REDIS://127.0.0.1:7'],
  ['cache:11211\r', 'cache 11211', '127.0.0.1:7'],
])('replaces only the address in %j', (value, address, relayed) => {
  const dependency = dependencyOf('URL', { URL: value });
  expect([`${dependency.host} ${dependency.port}`, variableOf(dependency, 7)]).toEqual([address, { URL: relayed }]);
});

test('a fixed port of the relay changes no variable', () => {
  const dependency = dependencyOf('5433=localhost:5432', {});
  expect([dependency, variableOf(dependency, 5433)]).toEqual([
    { name: '5433', host: 'localhost', port: 5432, relayPort: 5433 },
    {},
  ]);
});

test.each([
  ['URL', '', 'the variable URL is not set'],
  ['URL', 'localhost', 'needs one host with its port'],
  ['URL', 'mongodb://a:1,b:2/shop', 'needs one host'],
  ['URL', 'postgres:///shop', 'needs one host'],
  ['URL', 'host=db port=5432', 'needs one host'],
  ['70000=db:1', '', 'Ports are from 1'],
  ['5432=localhost:5432', '', 'another port than 5432, such as 5433=localhost:5432'],
  ['postgres://db/shop', '', 'the name of a variable'],
])('refuses %s with the value %j', (text, value, message) => {
  expect(() => dependencyOf(text, { URL: value })).toThrow(message);
});

test('any value gives a valid port, or a message without its password', () => {
  const parts = fc.array(fc.constantFrom('x://', 'http://', ':', '@', '/', '[', ']', '80', '99999', ',', 'db', ' '));
  const outcomeOf = (value: string): string => {
    try {
      const { port } = dependencyOf('URL', { URL: value });
      return port >= 1 && port <= 65_535 ? 'valid' : `port ${port}`;
    } catch (error) {
      return (error as Error).message;
    }
  };
  fc.assert(
    fc.property(parts, parts, (before, after) => {
      expect(outcomeOf([...before, 'secret', ...after].join(''))).toMatch(/^valid$|^URL needs one host(?!.*secret)/);
    }),
  );
});
