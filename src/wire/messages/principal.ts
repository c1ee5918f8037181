/**
 * The client's principal in the Envelope of a forwarded request, in the format of Kafka's DefaultKafkaPrincipalBuilder.
 * An int16 with its version precedes it.
 *
 * Transcribed from Apache Kafka 4.4 by scripts/transcribe-messages.ts.
 */

import { bool, message, string, type Infer } from '../schema.ts';

export const DefaultPrincipalData = message('DefaultPrincipalData', { versions: [0, 0], flexibleSince: 0 }, () => ({
  type: string(),
  name: string(),
  tokenAuthenticated: bool(),
}));
export type DefaultPrincipalData = Infer<typeof DefaultPrincipalData>;
