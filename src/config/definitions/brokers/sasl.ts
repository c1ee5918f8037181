import { boolean, className, double, int, list, long, password, short, string } from '../definition.ts';

/** SASL: mechanisms, logins, Kerberos, OAuth. */
export const saslConfigs = {
  'sasl.enabled.mechanisms': list({
    default: ['GSSAPI'],
    scope: 'per-broker',
    supported: true,
    doc: 'SASL mechanisms that clients can use.',
  }),
  'sasl.mechanism.inter.broker.protocol': string({
    default: 'GSSAPI',
    scope: 'per-broker',
    supported: true,
    doc: 'SASL mechanism used between brokers.',
  }),
  'sasl.mechanism.controller.protocol': string({
    default: 'GSSAPI',
    supported: true,
    doc: 'SASL mechanism for connections to controllers.',
  }),
  'sasl.jaas.config': password({
    default: null,
    scope: 'per-broker',
    doc: 'Login modules and their options, in JAAS form.',
  }),
  'sasl.server.max.receive.size': int({
    default: 524288,
    supported: true,
    doc: 'Maximum size of a request before the client is authenticated.',
  }),
  'sasl.server.callback.handler.class': className({
    default: null,
    doc: "A Java class with the callbacks of the server's SASL authentication.",
  }),
  'sasl.client.callback.handler.class': className({
    default: null,
    doc: "A Java class with the callbacks of the client's SASL authentication.",
  }),
  'sasl.login.class': className({ default: null, doc: 'A Java class that logs in.' }),
  'sasl.login.callback.handler.class': className({
    default: null,
    supported: true,
    doc: 'A Java class with the callbacks of the login.',
  }),
  'sasl.login.connect.timeout.ms': int({
    default: null,
    doc: 'Timeout for connecting to the identity provider.',
  }),
  'sasl.login.read.timeout.ms': int({
    default: null,
    supported: true,
    doc: 'Timeout for a response of the identity provider.',
  }),
  'sasl.login.retry.backoff.ms': long({ default: 100, doc: 'Initial delay before a login is retried.' }),
  'sasl.login.retry.backoff.max.ms': long({ default: 10000, doc: 'Maximum delay before a login is retried.' }),
  'sasl.login.refresh.window.factor': double({
    default: 0.8,
    scope: 'per-broker',
    doc: "Fraction of a credential's lifetime after which it is refreshed.",
  }),
  'sasl.login.refresh.window.jitter': double({
    default: 0.05,
    scope: 'per-broker',
    doc: 'Random part added to the time of a refresh, as a fraction of the lifetime of the credential.',
  }),
  'sasl.login.refresh.min.period.seconds': short({
    default: 60,
    scope: 'per-broker',
    doc: 'Minimum time between two refreshes.',
  }),
  'sasl.login.refresh.buffer.seconds': short({
    default: 300,
    scope: 'per-broker',
    doc: 'Minimum time between a refresh and the expiry of the credential.',
  }),
  'sasl.kerberos.service.name': string({
    default: null,
    scope: 'per-broker',
    doc: 'Name of the Kerberos principal of the broker.',
  }),
  'sasl.kerberos.kinit.cmd': string({ default: '/usr/bin/kinit', scope: 'per-broker', doc: 'Path of kinit.' }),
  'sasl.kerberos.ticket.renew.window.factor': double({
    default: 0.8,
    scope: 'per-broker',
    doc: "Fraction of a ticket's lifetime after which it is renewed.",
  }),
  'sasl.kerberos.ticket.renew.jitter': double({
    default: 0.05,
    scope: 'per-broker',
    doc: 'Random part of the time after which a ticket is renewed.',
  }),
  'sasl.kerberos.min.time.before.relogin': long({
    default: 60000,
    scope: 'per-broker',
    doc: 'Minimum time between two logins.',
  }),
  'sasl.kerberos.principal.to.local.rules': list({
    default: ['DEFAULT'],
    scope: 'per-broker',
    doc: 'Rules that map Kerberos principals to short names; the first match applies.',
  }),
  'sasl.oauthbearer.token.endpoint.url': string({
    default: null,
    supported: true,
    doc: 'URL of the OAuth token endpoint.',
  }),
  'sasl.oauthbearer.jwks.endpoint.url': string({
    default: null,
    supported: true,
    doc: 'URL of the key set (JWKS) that verifies tokens.',
  }),
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': long({
    default: 3600000,
    supported: true,
    doc: 'How often the key set is refreshed.',
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': long({
    default: 100,
    supported: true,
    doc: 'Initial delay before fetching the key set is retried.',
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': long({
    default: 10000,
    supported: true,
    doc: 'Maximum delay before fetching the key set is retried.',
  }),
  'sasl.oauthbearer.jwt.retriever.class': className({
    default: 'org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever',
    supported: true,
    doc: 'The Java class that retrieves tokens.',
  }),
  'sasl.oauthbearer.jwt.validator.class': className({
    default: 'org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator',
    supported: true,
    doc: "The Java class that validates tokens. Only Apache Kafka's DefaultJwtValidator and BrokerJwtValidator are accepted.",
  }),
  'sasl.oauthbearer.expected.audience': list({
    default: [],
    supported: true,
    doc: 'Accepted audiences; a token must contain one of them.',
  }),
  'sasl.oauthbearer.expected.issuer': string({
    default: null,
    supported: true,
    doc: 'The issuer that a token must have.',
  }),
  'sasl.oauthbearer.clock.skew.seconds': int({
    default: 30,
    supported: true,
    doc: 'Allowed difference between the clocks of the broker and the identity provider.',
  }),
  'sasl.oauthbearer.scope': string({ default: null, supported: true, doc: 'The scope requested for a token.' }),
  'sasl.oauthbearer.scope.claim.name': string({
    default: 'scope',
    supported: true,
    doc: 'The claim that contains the scope of a token.',
  }),
  'sasl.oauthbearer.sub.claim.name': string({
    default: 'sub',
    supported: true,
    doc: 'The claim that contains the subject of a token.',
  }),
  'sasl.oauthbearer.client.credentials.client.id': string({
    default: null,
    supported: true,
    doc: 'Client id sent to the identity provider.',
  }),
  'sasl.oauthbearer.client.credentials.client.secret': password({
    default: null,
    supported: true,
    doc: 'Client secret sent to the identity provider.',
  }),
  'sasl.oauthbearer.assertion.algorithm': string({
    default: 'RS256',
    values: ['ES256', 'RS256'],
    anyCase: true,
    doc: 'Algorithm that signs assertions.',
  }),
  'sasl.oauthbearer.assertion.claim.aud': string({ default: null, doc: 'Audience of assertions.' }),
  'sasl.oauthbearer.assertion.claim.exp.seconds': int({
    default: 300,
    min: 0,
    max: 86400,
    doc: 'How long an assertion is valid, in seconds.',
  }),
  'sasl.oauthbearer.assertion.claim.iss': string({ default: null, doc: 'Issuer of assertions.' }),
  'sasl.oauthbearer.assertion.claim.jti.include': boolean({
    default: false,
    doc: 'Add a unique id to each assertion.',
  }),
  'sasl.oauthbearer.assertion.claim.nbf.seconds': int({
    default: 60,
    min: 0,
    max: 3600,
    doc: 'Number of seconds before its creation from which an assertion is valid.',
  }),
  'sasl.oauthbearer.assertion.claim.sub': string({ default: null, doc: 'Subject of assertions.' }),
  'sasl.oauthbearer.assertion.file': string({ default: null, doc: 'File that contains a complete assertion.' }),
  'sasl.oauthbearer.assertion.private.key.file': string({
    default: null,
    doc: 'PEM file of the private key that signs assertions.',
  }),
  'sasl.oauthbearer.assertion.private.key.passphrase': password({
    default: null,
    doc: 'Passphrase of the private key that signs assertions.',
  }),
  'sasl.oauthbearer.assertion.template.file': string({
    default: null,
    doc: 'File with the headers and claims of assertions.',
  }),
  'sasl.oauthbearer.allow.unverified.audience': boolean({
    default: false,
    supported: true,
    doc: 'Allow a key set without sasl.oauthbearer.expected.audience.',
  }),
  'sasl.oauthbearer.allow.unverified.issuer': boolean({
    default: false,
    supported: true,
    doc: 'Allow a key set without sasl.oauthbearer.expected.issuer.',
  }),
};
