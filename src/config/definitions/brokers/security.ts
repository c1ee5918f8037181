import { className, long, password, string } from '../definition.ts';

/** Authorization, principals and delegation tokens. */
export const securityConfigs = {
  'authorizer.class.name': string({
    default: '',
    supported: true,
    affects: 'broker',
    doc: 'The Java class of the authorizer; empty disables authorization.',
  }),
  'principal.builder.class': className({
    default: 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
    scope: 'per-broker',
    supported: true,
    affects: 'clients',
    doc: 'The Java class that derives the principal from a connection.',
  }),
  'security.providers': string({
    default: null,
    affects: 'broker',
    doc: 'Java classes that provide security algorithms.',
  }),
  'connections.max.reauth.ms': long({
    default: 0,
    supported: true,
    affects: 'clients',
    doc: 'A SASL client must authenticate again within this time; 0 disables it.',
  }),
  'delegation.token.secret.key': password({
    default: null,
    supported: true,
    affects: 'broker',
    doc: 'The secret that signs delegation tokens, the same on all nodes. Without it, delegation tokens are disabled.',
  }),
  'delegation.token.expiry.time.ms': long({
    default: 86400000,
    min: 1,
    supported: true,
    affects: 'clients',
    doc: 'A delegation token expires unless it is renewed within this time.',
  }),
  'delegation.token.max.lifetime.ms': long({
    default: 604800000,
    min: 1,
    supported: true,
    affects: 'clients',
    doc: 'Maximum lifetime of a delegation token, with all renewals.',
  }),
  'delegation.token.expiry.check.interval.ms': long({
    default: 3600000,
    min: 1,
    supported: true,
    affects: 'broker',
    doc: 'How often expired delegation tokens are removed.',
  }),
};
