import type { Clock, FileSystem, Logger, Random } from '../../../base/index.ts';
import type { BrokerConfig } from '../../../config/index.ts';
import type { JaasModule } from './jaas.ts';
import type { ScramCredentialSource, ScramName } from './scram.ts';

export interface SaslEnvironment {
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** SCRAM credentials and delegation tokens of the cluster. */
  readonly credentialsFor: (mechanism: ScramName) => ScramCredentialSource;
}

/** The configs of one mechanism on a listener. */
export interface MechanismConfig {
  readonly config: BrokerConfig;
  readonly listener: string;
  readonly mechanism: string;
  readonly jaas: JaasModule;
  /** `sasl.server.callback.handler.class`; undefined for the mechanism's default. */
  readonly callbackHandler: string | undefined;
}
