/** `ottla profiles` */
import { resolve } from 'node:path';
import { Command } from 'commander';
import { mergeLayers, parseBootstrapServers } from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import { defaultCommand, type Define } from './action.ts';
import { UsageError } from './arguments.ts';
import { propertiesOfFlags, serversIn, type ConnectionOptions } from './connection.ts';
import { profileNamed, readProfiles, writeProfiles } from './profile-file.ts';
import type { Session } from './session.ts';
import { HIDDEN } from '../../base/index.ts';

/** Other values are hidden because they may be secret, also under a misspelt name. */
const SHOWN =
  /^(bootstrap\.|metadata\.broker|security\.protocol|sasl\.(mechanisms?|username)$|client\.id)|\.(location|type|ms|url)$/;

export function profilesCommand(define: Define): Command {
  const profiles = new Command('profiles').description('save the connections to clusters under names');
  define(defaultCommand(profiles, 'list'), list).description('list the profiles');
  define(profiles.command('set <profile>').alias('create'), set).description(
    'save the connection flags of this command in a new or existing profile',
  );
  define(profiles.command('use [profile]'), use)
    .description('choose the profile for commands that name no cluster')
    .option('--none', 'go back to localhost:9092');
  define(profiles.command('show <profile>'), show).description('show the properties of a profile, without secrets');
  define(profiles.command('delete <profile>'), remove).description('delete a profile');
  return profiles;
}

async function list({ environment, output }: Session): Promise<void> {
  const { current, all } = readProfiles(environment);
  await output.list(
    [...all].map(([name, properties]) => ({
      name,
      brokers: serversIn(properties) ?? null,
      isCurrent: name === current,
    })),
    ({ name, brokers, isCurrent }) => ({ name, brokers, current: isCurrent ? 'yes' : '' }),
    'There are no profiles. Add one with `ottla profiles set NAME --bootstrap-server HOST:PORT`.',
  );
}

async function set(
  { environment, output, terminal }: Session,
  name: string,
  options: ConnectionOptions,
): Promise<void> {
  if (!/^\w[\w.-]{0,99}$/.test(name)) throw new UsageError('the name of a profile has letters, digits, _, . and -');
  if (options.profile !== undefined)
    throw new UsageError('`profiles set` copies no other profile: leave out --profile');
  const { current, all } = readProfiles(environment);
  const given = propertiesOfFlags(options, environment, terminal.cwd());
  const merged = withAbsolutePaths(mergeLayers(all.get(name) ?? new Map(), given), terminal.cwd());
  const servers = serversIn(merged);
  if (servers === undefined)
    throw new UsageError('a profile needs --bootstrap-server, or a file that names the brokers');
  if (!servers.includes('${')) parseBootstrapServers(servers);
  writeProfiles({ current, all: new Map([...all, [name, merged]]) }, environment);
  const advice = name === current ? '' : ` Choose it with --profile ${name} or \`ottla profiles use ${name}\`.`;
  await output.result({ name, brokers: servers }, `Saved profile ${name}.${advice}`);
}

/** Makes paths absolute, because a profile is also used from other folders. */
function withAbsolutePaths(properties: Properties, folder: string): Properties {
  const readsFiles = (provider: string): boolean =>
    /\.(File|Directory)ConfigProvider$/.test(properties.get(`config.providers.${provider}.class`) ?? '');
  return new Map(
    [...properties].map(([name, value]) => {
      if (name.endsWith('.location') && !/^(probe$|\$\{|$)/.test(value)) return [name, resolve(folder, value)];
      const absolute = (whole: string, provider: string, path: string): string =>
        readsFiles(provider) ? `\${${provider}:${resolve(folder, path)}:` : whole;
      return [name, value.replace(/\$\{([^}:]*):([^}:]+):/g, absolute)];
    }),
  );
}

async function use(
  { environment, output }: Session,
  name: string | undefined,
  { none = false }: { readonly none?: boolean },
): Promise<void> {
  if (none === (name !== undefined)) throw new UsageError('name a profile, or give --none');
  const profiles = readProfiles(environment);
  if (name !== undefined) profileNamed(profiles, name);
  writeProfiles({ ...profiles, current: name }, environment);
  await output.result(
    { current: name ?? null },
    `Commands now use ${name === undefined ? 'no profile' : `profile ${name}`}.`,
  );
}

async function show({ environment, output }: Session, name: string): Promise<void> {
  const properties = Object.fromEntries(
    [...profileNamed(readProfiles(environment), name)].map(([property, value]) => [
      property,
      SHOWN.test(property) ? value.replace(/\/\/[^/,]*@/g, `//${HIDDEN}@`) : HIDDEN,
    ]),
  );
  await output.result({ name, properties }, properties);
}

async function remove({ environment, output }: Session, name: string): Promise<void> {
  const profiles = readProfiles(environment);
  profileNamed(profiles, name);
  const all = new Map([...profiles.all].filter(([other]) => other !== name));
  writeProfiles({ current: profiles.current === name ? undefined : profiles.current, all }, environment);
  await output.result({ name }, `Deleted profile ${name}.`);
}
