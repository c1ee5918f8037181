import { Command, Option } from 'commander';
import { diskFileSystem, isLoopback, systemClock } from '../../base/index.ts';
import { UsageError } from '../session/arguments.ts';
import { defineOn } from '../session/action.ts';
import { consumerOptions, parseBootstrapServers, producerOptions, readPropertiesLayer } from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import type { HttpSecurity } from '../../adapters/http/index.ts';
import { DEFAULT_PROXY_PORT, listenForCallers } from '../../launch/index.ts';
import { openLog } from '../../process/index.ts';
import { writeProxyState } from '../../containers/image/index.ts';
import { CREDENTIALS, hasPlainPasswords, passwordMechanisms } from './console-command.ts';
import { proxyOptions } from '../start/proxy-options.ts';
import { readRestVariables } from './rest-variables.ts';

interface Options {
  readonly port?: number;
  readonly host?: string;
  readonly origin?: readonly string[];
  readonly advertisedUrl?: string;
  readonly tls?: string;
  readonly image?: true;
  readonly bootstrapServer?: string;
  readonly commandConfig?: string;
}

const KEY_STORE = /^ssl\.keystore\.(location|key)$/;
const HANDSHAKE_MS = 10_000;

export function proxyCommand(): Command {
  const command = new Command('proxy')
    .description("produce and consume over HTTP, with the API of Confluent's REST Proxy")
    .helpGroup('For any Kafka cluster:');
  for (const option of proxyOptions('', `port for the HTTP proxy (default ${DEFAULT_PROXY_PORT})`))
    command.addOption(option);
  command.option('--tls <file>', 'serve HTTPS, with the ssl.keystore.* configs of this properties file');
  command.addOption(new Option('--image', 'run as the program of a container').hideHelp());
  return defineOn(process)(command, async (session, options: Options) => {
    const { output } = session;
    const rest = readRestVariables(process.env);
    for (const [name, value] of rest.client)
      process.env[`OTTLA_CLIENT_${name.toUpperCase().replaceAll('.', '_')}`] ??= value;
    const given = await session.properties();
    // The default address would hide a file that was not filled in until the first request fails.
    const { commandConfig: file, bootstrapServer } = options;
    const hasOnlyDefaults = given.size === 1 && given.get('bootstrap.servers') === 'localhost:9092' && !bootstrapServer;
    if (file !== undefined && hasOnlyDefaults && readPropertiesLayer(file, diskFileSystem).size === 0)
      throw new UsageError(`${file} has no properties: write bootstrap.servers into it, or add --bootstrap-server`);
    const protocol = given.get('security.protocol')?.toUpperCase() ?? 'PLAINTEXT';
    const hasSasl = protocol.startsWith('SASL_');
    if (protocol === 'SSL' && [...given.keys()].some((name) => KEY_STORE.test(name)))
      throw new UsageError(
        'every caller would have the rights of the client certificate: use a listener with SASL, or leave the key store out',
      );
    const guard = rest.guards.find((name) => !hasSasl || name.includes('ENDPOINTS'));
    if (guard !== undefined)
      throw new UsageError(`${guard} is not supported: the brokers decide what a caller may do, by SASL and ACLs`);
    const properties = withoutCredentials(given);
    if ([...given].some(([name, value]) => properties.get(name) !== value))
      output.note('The proxy does not use the credentials in its client properties: each caller sends its own.');
    if (rest.unused.length > 0) output.note(`These variables have no effect: ${rest.unused.join(', ')}.`);
    // Reports invalid properties now. The brokers may start later.
    if (!hasSasl) await session.client();
    parseBootstrapServers(properties.get('bootstrap.servers') ?? '');
    producerOptions(properties);
    consumerOptions(new Map([...properties, ['group.id', 'any']]));
    const target = {
      properties,
      mechanisms: hasSasl ? passwordMechanisms(given) : undefined,
      allowsPlainPasswords: hasPlainPasswords(given),
      registry: { ...(await session.registryPlace()), isOwn: false },
    };
    const isInImage = options.image === true;
    const host = options.host || (rest.host ?? (isInImage ? '' : 'localhost'));
    const port = options.port ?? rest.port ?? DEFAULT_PROXY_PORT;
    const tls = options.tls === undefined ? rest.tls : readPropertiesLayer(options.tls, diskFileSystem);
    const { logger } = openLog({ logLevel: 'info' }, undefined);
    const proxy = await listenForCallers({
      host,
      port,
      allowedOrigins: options.origin ?? rest.origins,
      advertisedUrl: options.advertisedUrl ?? rest.advertisedUrl(port),
      secure: tls && (await handshakeOf(tls)),
      target: () => target,
      logger,
    });
    if (!isLoopback(host) && hasSasl && tls === undefined)
      output.note('The proxy has no TLS: for other machines, add --tls.');
    if (!isLoopback(host) && !hasSasl && tls?.get('ssl.client.auth') !== 'required')
      output.note('Other machines can use the proxy without signing in.');
    const stopped = new Promise((done) => session.stopSignal().addEventListener('abort', done));
    if (isInImage) writeProxyState(process.env, proxy.url, { fs: diskFileSystem, logger });
    await output.result({ url: proxy.url }, `The HTTP proxy is on ${proxy.url}`);
    // Testcontainers and scripts wait for this line of Confluent's proxy.
    if (isInImage) output.note('Server started, listening for requests...');
    await stopped;
    await proxy.close();
    systemClock.endOfTurn(() => process.exit());
  });
}

/** The key store stays for the brokers, which with SASL take the user from the sign-in. A registry would take it from the key. */
function withoutCredentials(given: Properties): Properties {
  const isOwn = (name: string): boolean => CREDENTIALS.test(name) || name.startsWith('schema.registry.ssl.key');
  const kept = new Map([...given].filter(([name]) => !isOwn(name)));
  const url = kept.get('schema.registry.url');
  if (url !== undefined) kept.set('schema.registry.url', url.replace(/\/\/[^/,]*@/g, '//'));
  if (![...kept.keys()].some((name) => name.startsWith('schema.registry.ssl.')))
    for (const [name, value] of given) if (/^ssl\.(?!key)/.test(name)) kept.set(`schema.registry.${name}`, value);
  // Without a config of its own, the registry would get the key store for the brokers.
  return kept.set('schema.registry.ssl.protocol', kept.get('schema.registry.ssl.protocol') ?? 'TLSv1.3');
}

/** A client's certificate lets it connect. It gives no rights, because the brokers cannot check it. */
async function handshakeOf(configs: Properties): Promise<HttpSecurity['secure']> {
  const { readClientTls, TlsAcceptor } = await import('../../security/authentication/index.ts');
  const settings = readClientTls(configs, diskFileSystem);
  if (settings.key === undefined) throw new Error('HTTPS needs a certificate: set ssl.keystore.location');
  const acceptor = new TlsAcceptor(settings, HANDSHAKE_MS);
  return async (socket) => ({ socket: (await acceptor.accept(socket)).socket, user: undefined });
}
