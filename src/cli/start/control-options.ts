import { InvalidArgumentError, Option, type Command } from 'commander';
import { parseAddress } from '../../base/index.ts';
import type { HttpAddress } from '../../adapters/http/index.ts';
import type { ControlEndpoint } from '../../settings/index.ts';

const LOCAL = new Set(['localhost', '127.0.0.1', '::1']);

/** Throws InvalidArgumentError. */
export function controlAddress(text: string): HttpAddress {
  const address = parseAddress(text);
  if (address === undefined) throw new InvalidArgumentError('write HOST:PORT, such as 127.0.0.1:9405.');
  return address;
}

export const controlTokenOption = (): Option =>
  new Option(
    '--control-token <token>',
    'the bearer token of the control API; required for an address other than loopback',
  ).env('OTTLA_CONTROL_TOKEN');

/** Joins `--control` and `--control-token`. Ends the command if they do not fit together; no message shows the token. */
export function controlEndpoint(command: Command): ControlEndpoint | undefined {
  const { control, controlToken } = command.opts<{ control?: HttpAddress; controlToken?: string }>();
  const isFlag = command.getOptionValueSource('controlToken') === 'cli';
  if (control === undefined) return isFlag ? command.error('error: --control-token needs --control') : undefined;
  // A variable that was read from a file often ends with a line break.
  const token = isFlag ? controlToken : controlToken?.trim() || undefined;
  if (token !== undefined && !/^[!-~]+$/.test(token))
    command.error('error: --control-token must consist of ASCII characters without spaces');
  if (token === undefined && !LOCAL.has(control.host))
    command.error(
      'error: --control needs --control-token or OTTLA_CONTROL_TOKEN; without a token, write 127.0.0.1:PORT: the API is for this machine only.',
    );
  return { ...control, token };
}
