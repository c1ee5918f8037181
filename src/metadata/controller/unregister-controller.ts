import { ErrorCode } from '../../wire/index.ts';
import type { UnregisterControllerRequest } from '../../wire/messages/index.ts';
import { METADATA_VERSION, missingFeature } from '../features.ts';
import { isRegistrationOf } from '../uninterpreted-records.ts';
import type { Answer } from './apis.ts';
import type { ControllerContext, Decision } from './context.ts';
import { refused, type Refusal } from './refusal.ts';

/** The level of metadata.version that added UnregisterControllerRecord: 4.4-IV2. */
const UNREGISTRATION_LEVEL = 33;

/** UnregisterController: removes the registration of a controller that has left the quorum (ClusterControlManager). */
export function unregisterController(
  context: ControllerContext,
  { controllerId }: UnregisterControllerRequest,
): Decision<Answer<'unregisterController'>> {
  const refusal = refusalOf(context, controllerId);
  if (refusal !== undefined) return { records: [], response: refusal };
  return {
    records: [{ type: 'UnregisterControllerRecord', value: { controllerId } }],
    response: { errorCode: ErrorCode.NONE, errorMessage: '' },
  };
}

function refusalOf({ image, config }: ControllerContext, controllerId: number): Refusal | undefined {
  if (controllerId === config.get('node.id'))
    return refused(ErrorCode.INVALID_REQUEST, 'Controller cannot unregister itself while it is active.');
  const advice = missingFeature(image.features, METADATA_VERSION, UNREGISTRATION_LEVEL);
  if (advice !== undefined)
    return refused(
      ErrorCode.UNSUPPORTED_VERSION,
      `The current MetadataVersion is too old to support controller unregistration. ${advice}`,
    );
  if (image.others.some((record) => isRegistrationOf(record, controllerId))) return undefined;
  return refused(ErrorCode.CONTROLLER_ID_NOT_REGISTERED, `Controller ID ${controllerId} is not currently registered.`);
}
