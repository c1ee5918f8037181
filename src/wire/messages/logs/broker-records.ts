/**
 * Brokers and controllers in __cluster_metadata.
 *
 * Transcribed from Apache Kafka 4.4 by scripts/transcribe-messages.ts.
 */

import { array, bool, int16, int32, int64, int8, message, string, uint16, uuid, type Infer } from '../../schema.ts';

/** A broker is registered, with its epoch, endpoints and log directories. */
export const RegisterBrokerRecord = message(
  'RegisterBrokerRecord',
  { apiKey: 0, versions: [0, 4], flexibleSince: 0 },
  () => ({
    brokerId: int32(),
    isMigratingZkBroker: bool().since(2).default(false),
    incarnationId: uuid(),
    brokerEpoch: int64(),
    endPoints: array({
      name: string(),
      host: string(),
      port: uint16(),
      securityProtocol: int16(),
    }),
    features: array({
      name: string(),
      minSupportedVersion: int16(),
      maxSupportedVersion: int16(),
    }),
    rack: string().nullable(),
    fenced: bool().default(true),
    inControlledShutdown: bool().since(1).default(false),
    logDirs: array(uuid()).since(3).tagged(0),
    cordonedLogDirs: array(uuid()).since(4).nullable().tagged(1).default(null),
  }),
);
export type RegisterBrokerRecord = Infer<typeof RegisterBrokerRecord>;

/** The registration of a broker is removed. */
export const UnregisterBrokerRecord = message(
  'UnregisterBrokerRecord',
  { apiKey: 1, versions: [0, 0], flexibleSince: 0 },
  () => ({
    brokerId: int32(),
    brokerEpoch: int64(),
  }),
);
export type UnregisterBrokerRecord = Infer<typeof UnregisterBrokerRecord>;

/** A broker is fenced. Later metadata versions use BrokerRegistrationChangeRecord. */
export const FenceBrokerRecord = message(
  'FenceBrokerRecord',
  { apiKey: 7, versions: [0, 0], flexibleSince: 0 },
  () => ({
    id: int32(),
    epoch: int64(),
  }),
);
export type FenceBrokerRecord = Infer<typeof FenceBrokerRecord>;

/** A broker is unfenced. Later metadata versions use BrokerRegistrationChangeRecord. */
export const UnfenceBrokerRecord = message(
  'UnfenceBrokerRecord',
  { apiKey: 8, versions: [0, 0], flexibleSince: 0 },
  () => ({
    id: int32(),
    epoch: int64(),
  }),
);
export type UnfenceBrokerRecord = Infer<typeof UnfenceBrokerRecord>;

/** A broker is fenced or unfenced, begins a controlled shutdown, or has other log directories. */
export const BrokerRegistrationChangeRecord = message(
  'BrokerRegistrationChangeRecord',
  { apiKey: 17, versions: [0, 3], flexibleSince: 0 },
  () => ({
    brokerId: int32(),
    brokerEpoch: int64(),
    fenced: int8().tagged(0),
    inControlledShutdown: int8().since(1).tagged(1),
    logDirs: array(uuid()).since(2).tagged(2),
    cordonedLogDirs: array(uuid()).since(3).nullable().tagged(3).default(null),
  }),
);
export type BrokerRegistrationChangeRecord = Infer<typeof BrokerRegistrationChangeRecord>;

/** A controller is registered. */
export const RegisterControllerRecord = message(
  'RegisterControllerRecord',
  { apiKey: 27, versions: [0, 0], flexibleSince: 0 },
  () => ({
    controllerId: int32(),
    incarnationId: uuid(),
    zkMigrationReady: bool(),
    endPoints: array({
      name: string(),
      host: string(),
      port: uint16(),
      securityProtocol: int16(),
    }),
    features: array({
      name: string(),
      minSupportedVersion: int16(),
      maxSupportedVersion: int16(),
    }),
  }),
);
export type RegisterControllerRecord = Infer<typeof RegisterControllerRecord>;

/** The registration of a controller is removed. */
export const UnregisterControllerRecord = message(
  'UnregisterControllerRecord',
  { apiKey: 29, versions: [0, 0], flexibleSince: 0 },
  () => ({
    controllerId: int32(),
  }),
);
export type UnregisterControllerRecord = Infer<typeof UnregisterControllerRecord>;
