import type { RegistryTransport } from '../../schemas/serde/index.ts';
import type { LocalBroker } from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import type { HttpSecurity } from '../../adapters/http/index.ts';

/** The cluster behind the console or the HTTP proxy. */
export interface ServedCluster {
  /** Client properties. The user's name and password are added to them. */
  readonly properties: Properties;
  /** The SASL mechanisms with which users sign in; undefined if the properties suffice. */
  readonly mechanisms: readonly string[] | undefined;
  /** Whether other machines may send their passwords without TLS, because the clients of the cluster do so too. */
  readonly allowsPlainPasswords?: boolean;
  /** The brokers of this process. They are reached without sockets, so faults and recordings do not apply. */
  readonly local?: {
    readonly brokers: () => readonly LocalBroker[];
    readonly signIn: () => HttpSecurity['signIn'];
  };
  /** The running brokers in child processes. Users with a certificate reach them through this process, which has checked it. */
  readonly children?: () => readonly LocalBroker[];
  /** `isOwn` if this process listens on the URL. */
  readonly registry:
    | {
        readonly url: string;
        readonly isOwn: boolean;
        /** Wraps the transport to an address that is only a default. */
        readonly checked?: (send: RegistryTransport) => RegistryTransport;
      }
    | undefined;
  /** Whether all brokers belong to this process, also those that do not run. */
  readonly isAllLocal?: boolean;
}

/** The sender of an HTTP request. */
export interface Identity {
  /** The interface that it uses. */
  readonly tool: 'console' | 'proxy';
  /** Undefined for an anonymous user, for the one of the client properties, and for a token that only the brokers read. */
  readonly user: string | undefined;
  /** Undefined for a user with a certificate or a token. */
  readonly password?: string;
  /** For OAUTHBEARER. */
  readonly token?: string;
  readonly address: string;
}

export const takesSecrets = ({ mechanisms, allowsPlainPasswords }: ServedCluster): boolean =>
  mechanisms !== undefined && allowsPlainPasswords !== true;
