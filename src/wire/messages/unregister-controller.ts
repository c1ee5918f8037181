/**
 * Removes the registration of a controller that has left the quorum.
 *
 * Transcribed from Apache Kafka 4.4 by scripts/transcribe-messages.ts.
 */

import { int16, int32, message, string, type Infer } from '../schema.ts';

export const UnregisterControllerRequest = message(
  'UnregisterControllerRequest',
  { apiKey: 94, versions: [0, 0], flexibleSince: 0 },
  () => ({
    controllerId: int32(),
  }),
);
export type UnregisterControllerRequest = Infer<typeof UnregisterControllerRequest>;

export const UnregisterControllerResponse = message(
  'UnregisterControllerResponse',
  { apiKey: 94, versions: [0, 0], flexibleSince: 0 },
  () => ({
    throttleTimeMs: int32().default(0),
    errorCode: int16(),
    errorMessage: string().nullable(),
  }),
);
export type UnregisterControllerResponse = Infer<typeof UnregisterControllerResponse>;

export const UnregisterController = { request: UnregisterControllerRequest, response: UnregisterControllerResponse };
