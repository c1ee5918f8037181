/** The client's side of Amazon MSK's IAM authentication. Keys and region come from settings only, never from the network. */
import { AWS_MESSAGE_VERSION } from '../sasl/aws-msk-iam.ts';
import type { AwsKeys } from '../sasl/aws-signature.ts';
import { SecuritySettingsError } from '../security-settings-error.ts';
import type { TokenSource } from './bearer-login.ts';
import type { Login, LoginConfig, LoginEnvironment } from './login.ts';

const OPTIONS = ['awsAccessKeyId', 'awsSecretAccessKey', 'awsSessionToken'] as const;
const VARIABLES = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'] as const;
const MSK_HOST = /\.([a-z]{2}(?:-[a-z]+)+-\d+)\.amazonaws\.com(?:\.cn)?$/;
/** For brokers outside of Amazon, which accept every region. */
const DEFAULT_REGION = 'us-east-1';

/** AWS_MSK_IAM. Throws SecuritySettingsError. */
export function awsLogin(config: LoginConfig, environment: LoginEnvironment): Login {
  const keys = readKeys(config, environment);
  return {
    mechanism: 'AWS_MSK_IAM',
    begin: async (host) => {
      const { signUrl } = await import('../sasl/aws-signature.ts');
      const parameters = await signUrl(host, regionOf(host, config, environment), keys, environment.clock.now());
      const fields = Object.fromEntries(Object.entries(parameters).map(([name, value]) => [name.toLowerCase(), value]));
      const message = { version: AWS_MESSAGE_VERSION, host, 'user-agent': 'ottla', ...fields };
      return { first: Buffer.from(JSON.stringify(message)), next: async () => undefined };
    },
  };
}

/** The same signature as a token of OAUTHBEARER. Throws SecuritySettingsError. */
export function awsTokenSource(config: LoginConfig, environment: LoginEnvironment): TokenSource {
  const keys = readKeys(config, environment);
  return {
    get: async (broker) => {
      const { signUrl } = await import('../sasl/aws-signature.ts');
      const region = regionOf(broker, config, environment);
      const host = `kafka.${region}.amazonaws.com`;
      const query = new URLSearchParams(await signUrl(host, region, keys, environment.clock.now()));
      query.set('User-Agent', 'ottla');
      return Buffer.from(`https://${host}/?${query.toString()}`).toString('base64url');
    },
  };
}

function readKeys({ jaas: { options }, jaasName }: LoginConfig, { environment }: LoginEnvironment): AwsKeys {
  const advice = `set ${VARIABLES[0]} and ${VARIABLES[1]}, or ${OPTIONS[0]} and ${OPTIONS[1]} in ${jaasName}`;
  for (const name of ['awsProfileName', 'awsRoleArn'])
    if (options.has(name)) throw new SecuritySettingsError(`${name} is not supported: leave it out, and ${advice}`);
  const [accessKeyId, secret, sessionToken] = OPTIONS.some((name) => options.has(name))
    ? OPTIONS.map((name) => options.get(name))
    : VARIABLES.map((name) => environment[name]?.trim());
  if (!accessKeyId || !secret) throw new SecuritySettingsError(`the access key for AWS is missing: ${advice}`);
  return { accessKeyId, secret, sessionToken: sessionToken || undefined };
}

const regionOf = (host: string, { jaas }: LoginConfig, { environment }: LoginEnvironment): string =>
  MSK_HOST.exec(host)?.[1] ??
  (jaas.options.get('awsRegion') || environment['AWS_REGION'] || environment['AWS_DEFAULT_REGION'] || DEFAULT_REGION);
