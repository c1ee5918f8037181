import type { Ajv, ErrorObject } from 'ajv';
import { typeOf } from '../input/checks.ts';
import type { Parameters } from './operation.ts';
import type { Schema } from './schema.ts';

let ajv: Ajv | undefined;

/** Rejects with an error that names the first invalid parameter. */
export async function validate(schema: Schema, parameters: Parameters): Promise<void> {
  // A test that only resets the broker does not wait for ajv to load.
  if (Object.keys(parameters).length === 0 && schema.required === undefined) return;
  ajv ??= new (await import('ajv')).Ajv({ meta: false, validateSchema: false, validateFormats: false, verbose: true });
  if (!ajv.validate(schema, parameters)) throw new Error(messageOf(ajv.errors ?? []));
}

/** Each alternative of a schema reports an error. The deepest one is from the alternative that was meant. */
function messageOf(errors: readonly ErrorObject[]): string {
  const [path = ''] = errors.map(({ instancePath }) => instancePath).sort((one, other) => other.length - one.length);
  const deepest = errors.filter(({ instancePath, keyword }) => instancePath === path && keyword !== 'anyOf');
  const name = path.slice(1).replaceAll('/', '.');
  const wrongTypes = new Set(
    deepest.filter(({ keyword }) => keyword === 'type').map(({ parentSchema }) => parentSchema),
  );
  const error = deepest.find(({ parentSchema }) => !wrongTypes.has(parentSchema));
  const { properties = {}, enum: values = [] } = (error?.parentSchema ?? {}) as Schema;
  switch (error?.keyword) {
    case undefined:
      return `${name} must be of type ${[...wrongTypes].map((each) => (each as Schema).type).join(' or ')}, not ${typeOf(deepest[0]?.data)}`;
    case 'required':
      return `${name}${name && '.'}${String(error.params['missingProperty'])} is missing`;
    case 'additionalProperties':
      return `${name} has no ${String(error.params['additionalProperty'])}, only ${Object.keys(properties).join(', ')}`;
    case 'enum':
      return `${name} must be ${values.join(' or ')}`;
    default:
      return `${name} ${error?.message ?? ''}`;
  }
}
