/**
 * The header of every response. Version 1 is for flexible responses except ApiVersions.
 *
 * Transcribed from Apache Kafka 4.4 by scripts/transcribe-messages.ts.
 */

import { int32, message, type Infer } from '../schema.ts';

export const ResponseHeader = message('ResponseHeader', { versions: [0, 1], flexibleSince: 1 }, () => ({
  correlationId: int32(),
}));
export type ResponseHeader = Infer<typeof ResponseHeader>;
