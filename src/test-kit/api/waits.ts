export interface WaitOptions {
  /**
   * Real time after which the promise rejects, such as `'10 s'` or milliseconds. The default is 10 s. Under Jest 30
   * and Vitest from 4.1, the wait ends before its test does.
   */
  readonly timeout?: string | number;
}

export interface GroupMember {
  readonly memberId: string;
  readonly clientId: string;
}

export interface WaitMethods {
  /**
   * Resolves when the topic exists.
   * @example
   * await broker.waitForTopic('orders');
   */
  waitForTopic(topic: string, options?: WaitOptions): Promise<void>;
  /**
   * Resolves when the group is stable and its members know where they begin, so that a record produced afterwards reaches it.
   * `members` is their exact number; by default, at least one. 0 waits until all have left.
   * @example
   * await broker.waitForGroup('kitchen', { members: 2 });
   */
  waitForGroup(group: string, options?: WaitOptions & { readonly members?: number }): Promise<readonly GroupMember[]>;
  /**
   * Resolves when the group has committed the end offsets of `topics`; by default, of its subscribed and committed topics.
   * @example
   * await broker.waitForZeroLag('kitchen', { timeout: '10 s' });
   */
  waitForZeroLag(group: string, options?: WaitOptions & { readonly topics?: readonly string[] }): Promise<void>;
  /**
   * Resolves to the outcome of the producer's last transaction when it has ended.
   * @example
   * const outcome = await broker.waitForTransaction('checkout-1');
   */
  waitForTransaction(transactionalId: string, options?: WaitOptions): Promise<'committed' | 'aborted'>;
}
