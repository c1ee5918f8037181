/** Ottla must trust the same certificates as Java, as a server and as a client. */
import { deepStrictEqual, strictEqual } from 'node:assert';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import {
  readClientTls,
  secureConnect,
  TlsAcceptor,
  type TlsSettings,
} from '../../../src/security/authentication/index.ts';
import { diskFileSystem } from '../../../src/base/index.ts';
import type { Tally } from '../../support/tally.ts';
import { PASSWORD } from './stores.ts';

/** The certificates have no key identifiers, so that only signatures tell issuers of the same name apart. */
const CREATE_FILES = `
issue() { # file, subject, is authority, issuer
  openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=$2 -keyout $1.key -out $1.crt \\
    \${4:+-CA $4.crt -CAkey $4.key} -addext basicConstraints=CA:$3 -addext subjectAltName=IP:127.0.0.1 \\
    -addext subjectKeyIdentifier=none -addext authorityKeyIdentifier=none
  cat $1.crt \${4:+$4.chain} > $1.chain; cat $1.key $1.chain > $1.pem
}
issue root root true; issue issuing issuing true root; issue carol carol false issuing; issue dave dave false root
for n in 1 2 3; do issue self$n same false; issue ca$n ca true; issue of$n of false ca$n; done
cat of2.key of2.crt > alone.pem; cp of2.crt alone.chain
cat self1.crt self2.crt > selves.crt; cat ca1.crt ca2.crt > authorities.crt
openssl pkcs12 -export -in carol.pem -name carol -out keys.p12 -passout pass:$PASSWORD; cp keys.p12 both.p12
keytool -noprompt -importkeystore -srckeystore keys.p12 -srcstorepass $PASSWORD -srcalias carol \\
  -destkeystore both.jks -deststoretype JKS -deststorepass $PASSWORD -destkeypass another-password
for store in both.p12 both.jks; do keytool -noprompt -importcert -alias ca -file root.crt -keystore $store -storepass $PASSWORD; done
openssl x509 -in issuing.crt -addtrust clientAuth > marked.crt; openssl x509 -in ca1.crt -addreject clientAuth >> marked.crt
`;
const STORES = [
  'root.crt',
  'issuing.crt',
  'carol.crt',
  'selves.crt',
  'authorities.crt',
  'keys.p12',
  'both.p12',
  'both.jks',
];
const PEERS = ['carol', 'dave', 'issuing', 'self1', 'self2', 'self3', 'of1', 'of2', 'of3', 'alone'];

export async function checkTrust(tally: Tally, folder: string): Promise<void> {
  execFileSync('sh', ['-ec', CREATE_FILES], { cwd: folder, env: { ...process.env, PASSWORD }, stdio: 'pipe' });
  const pairs = STORES.flatMap((store) => PEERS.flatMap((peer) => [store, `${peer}.chain`]));
  const program = join(import.meta.dirname, 'JavaTrust.java');
  const verdicts = execFileSync('java', [program, PASSWORD, ...pairs], { cwd: folder, encoding: 'utf8' }).split('\n');
  const settings = (own: string, store: string): TlsSettings => {
    const properties = {
      'ssl.client.auth': 'required',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': join(folder, `${own}.pem`),
      'ssl.truststore.location': join(folder, store),
      ...(store.endsWith('.crt') ? { 'ssl.truststore.type': 'PEM' } : { 'ssl.truststore.password': PASSWORD }),
    };
    return readClientTls(new Map(Object.entries(properties)), diskFileSystem);
  };
  for (const [at, store] of STORES.entries())
    await tally.check(`with the trust store ${store}, Ottla trusts the same clients and servers as Java`, async () => {
      const own = settings('dave', store);
      const trusted = { clients: [] as string[], servers: [] as string[] };
      for (const peer of PEERS) {
        if (await connects(settings(peer, 'root.crt'), own)) trusted.clients.push(peer);
        if (await connects(own, settings(peer, 'root.crt'))) trusted.servers.push(peer);
      }
      const expected = PEERS.filter((_, index) => verdicts[at * PEERS.length + index] === 'true');
      deepStrictEqual(trusted, { clients: expected, servers: expected });
    });
  await tally.check('a TRUSTED CERTIFICATE counts unless it is marked as rejected', async () => {
    strictEqual(await connects(settings('carol', 'root.crt'), settings('dave', 'marked.crt')), true);
    strictEqual(await connects(settings('of1', 'root.crt'), settings('dave', 'marked.crt')), false);
  });
}

/** Whether both sides accept the handshake. */
async function connects(client: TlsSettings, server: TlsSettings): Promise<boolean> {
  const listener = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const address = { host: '127.0.0.1', port: (listener.address() as AddressInfo).port };
  const [accepted, opened] = await Promise.allSettled([
    once(listener, 'connection').then(([socket]) => new TlsAcceptor(server, -1).accept(socket as Socket)),
    secureConnect({ tls: client, login: undefined })(address, { data: () => {}, closed: () => {} }),
  ]);
  if (accepted.status === 'fulfilled') accepted.value.socket.destroy();
  if (opened.status === 'fulfilled') opened.value.close();
  listener.close();
  return accepted.status === 'fulfilled' && opened.status === 'fulfilled';
}
