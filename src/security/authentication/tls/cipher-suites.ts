import { getCiphers } from 'node:tls';

/** Java's names of key exchanges, with the beginnings of OpenSSL's cipher suite names. */
const KEY_EXCHANGES: Readonly<Record<string, string>> = {
  ECDHE_ECDSA: 'ECDHE-ECDSA-',
  ECDHE_RSA: 'ECDHE-RSA-',
  DHE_RSA: 'DHE-RSA-',
  RSA: '',
};

/** Java's names of ciphers and hashes, with the ends of OpenSSL's cipher suite names. */
const CIPHERS: Readonly<Record<string, string>> = {
  AES_128_GCM_SHA256: 'AES128-GCM-SHA256',
  AES_256_GCM_SHA384: 'AES256-GCM-SHA384',
  CHACHA20_POLY1305_SHA256: 'CHACHA20-POLY1305',
  AES_128_CBC_SHA256: 'AES128-SHA256',
  AES_256_CBC_SHA256: 'AES256-SHA256',
  AES_256_CBC_SHA384: 'AES256-SHA384',
  AES_128_CBC_SHA: 'AES128-SHA',
  AES_256_CBC_SHA: 'AES256-SHA',
};

/**
 * OpenSSL's name of a cipher suite, from Java's name or its own; undefined if this version of Node does not support the suite.
 * TLS 1.3 has the same names in both.
 */
export function cipherSuite(name: string): string | undefined {
  const [, exchange = '', cipher = ''] = /^TLS_(\w+?)_WITH_(\w+)$/.exec(name) ?? [];
  const [start, end] = [KEY_EXCHANGES[exchange], CIPHERS[cipher]];
  const translated = start === undefined || end === undefined ? name : start + end;
  return getCiphers().includes(translated.toLowerCase()) ? translated : undefined;
}

/** Whether this is Java's name of a suite that old configs list and current clients do not choose. */
export const isObsolete = (name: string): boolean =>
  /^(TLS|SSL)_(\w+_)?(3?DES|RC4|DSS|ECDH|EMPTY_RENEGOTIATION)_/.test(name);
