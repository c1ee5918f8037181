import { expect, test } from '@jest/globals';
import { principalMapping } from './principal-mapping.ts';

const NAME = 'CN=Carol,OU=Clients,O=Ottla';

test.each([
  ['DEFAULT', NAME],
  ['RULE:^CN=(.*?),.*$/$1/', 'Carol'],
  ['RULE:^CN=(.*?),OU=(.*?),.*$/$1@$2/L', 'carol@clients'],
  ['RULE:^CN=(.*?),OU=(.*?),.*$/$2-$10/U', 'CLIENTS-CAROL0'],
  [String.raw`RULE:^CN=(.*?),.*$/\$1\/$1/`, '$1/Carol'],
  ['RULE:^CN=(?<user>.*?),.*$/${user}/', 'Carol'],
  ['RULE:^CN=Dave,.*$/dave/, RULE:^CN=Carol,.*$/c/, DEFAULT', 'c'],
  // The pattern of a rule must match the whole name.
  ['RULE:CN=Carol/admin/, DEFAULT', NAME],
  ['RULE:CN=Carol/admin/', undefined],
])('the rules %s map a certificate to %s', (rules, user) => {
  const mapping = principalMapping(rules);
  expect(typeof mapping === 'string' ? mapping : mapping(NAME)).toBe(user);
});

test.each([
  ['RULE:^CN=(.*?),.*$', /neither DEFAULT nor of the form/],
  ['RULE:(/a/', /is not a regular expression/],
  ['DEFAULT, other', /'other' is neither DEFAULT/],
])('the rules %s are refused', (rules, why) => {
  expect(principalMapping(rules)).toMatch(why);
});

test.each([
  ['RULE:(?i)^cn=(.*)$/$1/L', 'app-1'],
  ['RULE:^CN=(\\p{Alpha}+)\\-\\p{Alnum}$/$1/', 'App'],
])('%s has the syntax of Java', (rules, user) => {
  const mapping = principalMapping(rules);
  expect(typeof mapping === 'string' ? mapping : mapping('CN=App-1')).toBe(user);
});
