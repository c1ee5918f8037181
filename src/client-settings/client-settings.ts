/** What a client needs to use a start. Variables, files and messages are printed from this value, and no code reads them back. */
import { Secret } from '../base/index.ts';
import type { SignInWay } from '../settings/index.ts';

export interface ClientAddresses {
  readonly bootstrapServers: string;
  readonly registryUrl?: string | undefined;
  readonly proxyUrl?: string | undefined;
  readonly controlUrl?: string | undefined;
}

export interface ClientSettings extends ClientAddresses {
  readonly controlToken?: Secret | undefined;
  /** `none` only if the start has named that way. */
  readonly signIn?: ClientSignIn | 'none' | undefined;
}

export type PasswordMechanism = 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

/** How the listener of a start takes a sign-in. */
export interface SignInMethod {
  readonly way: Exclude<SignInWay, 'none'>;
  readonly protocol: 'SASL_SSL' | 'SASL_PLAINTEXT' | 'SSL';
  /** For the ways with a password. */
  readonly mechanism: PasswordMechanism;
  readonly tokenUrl?: string | undefined;
}

/** The credentials that a client presents. Keys and certificates are PEM. */
export interface Credentials {
  readonly username: string;
  readonly password: Secret;
  readonly key?: Secret | undefined;
  readonly cert?: string | undefined;
  readonly token?: Secret | undefined;
  /** For the token endpoint. */
  readonly scope?: string | undefined;
}

export interface ClientSignIn extends SignInMethod, Credentials {
  /** The folder with the files of this user. */
  readonly folder: string;
  /** The certificate of the authority that the client trusts. */
  readonly caPath: string;
  /** Settings that the broker refuses, for tests. */
  readonly wrong?: ClientSignIn | undefined;
}

export const IAM_MODULE = 'software.amazon.msk.auth.iam.IAMLoginModule';

export const hasPassword = ({ way }: Pick<SignInMethod, 'way'>): boolean => way === 'plain' || way.startsWith('scram-');

/** librdkafka's files have no escapes, so a line break would add a property, and spaces at the ends would be lost. */
export const isPrintable = (text: string): boolean => !/[\p{Cc}\u2028\u2029]|^\s|\s$/u.test(text);
