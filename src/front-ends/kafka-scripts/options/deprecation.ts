import type { Session } from '../session.ts';
import type { Options } from './options.ts';

/**
 * Returns the spelling of a flag that the command line uses. The older one gets a notice, which the originals print on stdout.
 * @param notice the words of the notice around the name of the flag
 */
export function spellingOf<Name extends string>(
  options: Options<Name>,
  session: Session,
  [older, current]: readonly [NoInfer<Name>, NoInfer<Name>],
  notice: readonly [before: string, after: string] = ['Option', 'is'],
): Name {
  if (options.atMostOne(older, current) !== older) return current;
  if (session.printsDeprecations)
    session.print(
      `${notice.join(` --${older} `)} deprecated and will be removed in a future version. Use --${current} instead.`,
    );
  return older;
}
