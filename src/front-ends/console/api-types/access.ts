/** Users, ACLs and quotas. */

export interface UserRow {
  readonly name: string;
  readonly mechanisms: readonly string[];
  /** Its sign-ins to this console. They use no connection that the brokers list. */
  readonly sessions: number;
}

export interface AclRow {
  readonly principal: string;
  readonly permission: string;
  readonly operation: string;
  readonly resourceType: string;
  readonly resourceName: string;
  readonly pattern: string;
  readonly host: string;
}

export interface QuotaRow {
  /** Names by type; null is the default of the type. */
  readonly entity: Readonly<Record<string, string | null>>;
  readonly name: string;
  readonly value: number | null;
}
