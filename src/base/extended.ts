/**
 * The same as `{ ...base, ...more }`, for the paths of frequent requests. In Node 20, adding a property after a leading spread takes six
 * times as long.
 */
export const extended = <Base extends object, More extends object>(
  base: Base,
  more: More,
): Omit<Base, keyof More> & More => Object.assign({}, base, more);
