import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { dependencyOf, variablesOf } from './dependencies.ts';

test.each([
  [
    'postgres://shop:p@ss@db:5433/shop?sslmode=disable',
    'db 5433',
    'postgres://shop:p@ss@127.0.0.1:7/shop?sslmode=disable',
  ],
  ['postgresql+asyncpg://localhost/shop', 'localhost 5432', 'postgresql+asyncpg://localhost:7/shop'],
  ['jdbc:sqlserver://db:1433;user=shop', 'db 1433', 'jdbc:sqlserver://127.0.0.1:7;user=shop'],
  ['REDIS://[::1]', '::1 6379', 'REDIS://127.0.0.1:7'],
  ['shop:12@34@tcp(db:3306)/shop?parseTime=true', 'db 3306', 'shop:12@34@tcp(127.0.0.1:7)/shop?parseTime=true'],
  ['shop:a=b/c:1@tcp(db:3306)/shop', 'db 3306', 'shop:a=b/c:1@tcp(127.0.0.1:7)/shop'],
  [
    'jdbc:sqlserver://db:1433;user=a@b;password=P@ss:1',
    'db 1433',
    'jdbc:sqlserver://127.0.0.1:7;user=a@b;password=P@ss:1',
  ],
  ['jdbc:sqlserver://db;password=P@ss', 'db 1433', 'jdbc:sqlserver://127.0.0.1:7;password=P@ss'],
  ['Server=tcp:db,1433;User ID=sa;Password=x:1', 'db 1433', 'Server=tcp:127.0.0.1,7;User ID=sa;Password=x:1'],
  ["port=5433 password='a b:1' host=db.local", 'db.local 5433', "port=7 password='a b:1' host=127.0.0.1"],
  ['Host=db;Port=5433;Username=shop', 'db 5433', 'Host=127.0.0.1;Port=7;Username=shop'],
  ['jdbc:oracle:thin:shop/secret@db:1521:XE', 'db 1521', 'jdbc:oracle:thin:shop/secret@127.0.0.1:7:XE'],
  ['jdbc:oracle:thin:@//db:1521/XE', 'db 1521', 'jdbc:oracle:thin:@//127.0.0.1:7/XE'],
  ['(ADDRESS=(HOST=db)(PORT=1521))', 'db 1521', '(ADDRESS=(HOST=127.0.0.1)(PORT=7))'],
  ['redis://:1234@db/0?proxy=other:1', 'db 6379', 'redis://:1234@127.0.0.1:7/0?proxy=other:1'],
  ['http://db:8080/v1/a:1', 'db 8080', 'http://127.0.0.1:7/v1/a:1'],
  ['postgres:///shop?host=db&port=5433', 'db 5433', 'postgres:///shop?host=127.0.0.1&port=7'],
  ['cache:6380,password=x,ssl=false', 'cache 6380', '127.0.0.1:7,password=x,ssl=false'],
  ['cache:11211\r', 'cache 11211', '127.0.0.1:7'],
])('replaces only the address in %j', (value, address, relayed) => {
  const dependency = dependencyOf('URL', { URL: value });
  expect([`${dependency.host} ${dependency.port}`, variablesOf(dependency, 7)]).toEqual([address, { URL: relayed }]);
});

test.each(['PGHOST:PGPORT', 'PGHOST', 'PGPORT'])('%s names a host and a port in two variables', (text) => {
  const dependency = dependencyOf(text, { PGHOST: 'db', PGPORT: '5433' });
  expect([dependency.name, dependency.host, dependency.port, variablesOf(dependency, 7)]).toEqual([
    'PGHOST:PGPORT',
    'db',
    5433,
    { PGHOST: '127.0.0.1', PGPORT: '7' },
  ]);
});

test('a fixed port of the relay changes no variable', () => {
  const dependency = dependencyOf('5433=localhost:5432', {});
  expect([dependency, variablesOf(dependency, 5433)]).toEqual([
    { name: '5433', host: 'localhost', port: 5432, relayPort: 5433 },
    {},
  ]);
});

test.each([
  ['URL', '', 'the variable URL is not set'],
  ['URL', 'localhost', 'needs one host with its port'],
  ['URL', 'mongodb://a:1,b:2/shop', 'needs one host'],
  ['URL', 'postgres:///shop', 'needs one host'],
  ['URL', 'host=db dbname=shop', 'needs one host'],
  ['70000=db:1', '', 'Ports are from 1'],
  ['5432=localhost:5432', '', 'another port than 5432, such as 5433=localhost:5432'],
  ['postgres://db/shop', '', 'the name of a variable'],
])('refuses %s with the value %j', (text, value, message) => {
  expect(() => dependencyOf(text, { URL: value })).toThrow(message);
});

test('any value gives a valid port, or a message without its password', async () => {
  const parts = fc.array(fc.constantFrom('x://', 'http://', ':', '@', '/', '[', ']', '80', '99999', ',', 'db', ' '));
  const outcomeOf = (value: string): string => {
    try {
      const { port } = dependencyOf('URL', { URL: value });
      return port >= 1 && port <= 65_535 ? 'valid' : `port ${port}`;
    } catch (error) {
      return (error as Error).message;
    }
  };
  await fc.assert(
    fc.property(parts, parts, (before, after) => {
      expect(outcomeOf([...before, 'secret', ...after].join(''))).toMatch(/^valid$|^URL needs one host(?!.*secret)/);
    }),
  );
});
