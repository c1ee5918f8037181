export interface WaitOptions {
  /**
   * Real time after which the promise rejects, such as `'10 s'` or milliseconds. The default is 4000, which is less than the
   * default timeout of a test in Jest and Vitest.
   */
  readonly timeout?: string | number;
}

export interface GroupMember {
  readonly memberId: string;
  readonly clientId: string;
}
