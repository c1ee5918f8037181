/** Writes certificates. An entry of its own, because only `--secure` and the test kit need its library. */
export { issueCertificate, type Identity } from './certificate.ts';
export { clientAuthority, clientCertificate } from './issuer.ts';
export { newSecurity } from './new-security.ts';
export { EXPIRED_SCOPE, TokenIssuer } from './token-issuer.ts';
