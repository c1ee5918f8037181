import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { parseProperty, propertyLines } from '../../../../config/sources/properties.ts';
import type { ConnectorCheck, ConnectorConfig, ConnectorInput } from '../../api.ts';
import { call, failureOf, useCall } from '../calls.ts';
import { Field, Form, openDialog, valuesOf, type Values } from '../parts/dialog.tsx';
import { Button } from '../parts/layout.tsx';
import { Notice, sentence } from '../parts/states.tsx';
import { go, link } from '../route.ts';

interface Known {
  readonly name: string;
  readonly config: ConnectorConfig;
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function propertyIn(line: string): [name: string, value: string] {
  if (!line.includes('=')) throw new Error(`Write the config as JSON, or ${line} as name=value.`);
  const [name, value] = parseProperty(line);
  // The format drops the backslash of an unknown escape, which would change a regular expression or a path.
  if (line.replace(/\\([\\tnrf=:#! "']|u[\da-fA-F]{4})/g, '').includes('\\'))
    throw new Error(`Write each backslash in ${name} twice, as in a .properties file.`);
  return [name, value];
}

/** A worker adds `tasks` and `type` when it describes a connector. They are no settings. */
const OUTER_KEYS = ['name', 'config', 'initial_state', 'tasks', 'type'];

/** Takes JSON, also with `name` and `config` as for the worker's API, or the lines of a .properties file. */
function connectorIn(text: string): ConnectorInput {
  if (!text.trim().startsWith('{'))
    return { config: Object.fromEntries(propertyLines(text.trim()).map((line) => propertyIn(line.text))) };
  let json: Record<string, unknown>;
  try {
    json = JSON.parse(text.trim()) as typeof json;
  } catch (cause) {
    throw new Error(`The config is not JSON: ${(cause as Error).message}`, { cause });
  }
  const { config, initial_state: initialState = null } = json;
  if (!isObject(config)) return { config: configIn(json) };
  const unknown = Object.keys(json).find((key) => !OUTER_KEYS.includes(key));
  if (unknown !== undefined) throw new Error(`Move ${unknown} into "config", or remove it.`);
  if (initialState !== null && typeof initialState !== 'string')
    throw new Error('Put the value of initial_state in quotes.');
  return { config: configIn(config), initialState };
}

function configIn(json: Record<string, unknown>): ConnectorConfig {
  const entries = Object.entries(json).map(([name, value]) => {
    if (value === null || typeof value === 'string') return [name, value] as const;
    if (typeof value === 'boolean' || Number.isSafeInteger(value)) return [name, JSON.stringify(value)] as const;
    throw new Error(`Put the value of ${name} in quotes.`);
  });
  return Object.fromEntries(entries);
}

export const openConnector = (known?: Known): void =>
  openDialog(known ? `Edit ${known.name}` : 'New connector', <ConnectorForm known={known} />, 'wide');

function ConnectorForm({ known }: { readonly known: Known | undefined }): JSX.Element {
  const classes = useCall('connectorClasses', {}).data;
  const [result, setResult] = useState<ConnectorCheck | string>();
  const buttons = useRef<HTMLDivElement>(null);
  const inputOf = ({ text }: Values) => {
    const entered = connectorIn(text('config'));
    const config = {
      ...(text('class') !== '' && { 'connector.class': text('class').trim() }),
      ...entered.config,
    };
    return {
      ...entered,
      name: known?.name ?? text('name').trim(),
      config,
      shown: known?.config,
      isNew: known === undefined,
    };
  };
  const validate = async (): Promise<void> => {
    try {
      setResult(await call('checkConnector', inputOf(valuesOf(buttons.current?.closest('form') as HTMLFormElement))));
    } catch (error) {
      setResult(sentence(failureOf(error).message));
    }
  };
  const save = async (values: Values): Promise<string | undefined> => {
    setResult(undefined);
    const input = inputOf(values);
    const check = await call('saveConnector', input);
    if (check.errors.length > 0) return void setResult(check);
    go(link(['connect', input.name]));
    return `Saved ${input.name}.`;
  };
  return (
    <Form action="Save" run={save} onInput={() => setResult(undefined)}>
      {known === undefined && (
        <div class="fields">
          <Field label="Name" name="name" required />
          <Field label="Class" name="class" suggestions={classes} placeholder="As in the config" />
        </div>
      )}
      <Field
        label="Config"
        name="config"
        rows={14}
        initial={known && JSON.stringify(known.config, null, 2)}
        hint={
          known
            ? 'A mask keeps its secret. Saving restarts the tasks.'
            : 'JSON, or name=value lines as in a .properties file.'
        }
      />
      <div ref={buttons}>
        <Button label="Validate" onClick={() => void validate()} />
      </div>
      {typeof result === 'string' ? (
        <Notice tone="bad">{result}</Notice>
      ) : result?.errors.length === 0 ? (
        <Notice tone="info">The worker accepts this config.</Notice>
      ) : (
        result?.errors.map(({ config, message, documentation }) => (
          <Notice key={config + message} tone="bad">
            <code>{config}</code>: {message} <span class="muted">{documentation}</span>
          </Notice>
        ))
      )}
    </Form>
  );
}
