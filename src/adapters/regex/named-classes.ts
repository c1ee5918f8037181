/** The names that java.util.regex.Pattern accepts in `\p{…}`, as members of JavaScript character classes. */
import { codePointsOf, type CodePoints } from './code-points.ts';

export const WORD = '\\p{Alpha}\\p{M}\\p{Nd}\\p{Pc}\\p{Join_Control}';

/** The ASCII form, and the form with the flag `U` or the prefix `Is`. */
const POSIX: Readonly<Record<string, readonly [ascii: string, unicode: string]>> = {
  Lower: ['a-z', '\\p{Lowercase}'],
  Upper: ['A-Z', '\\p{Uppercase}'],
  ASCII: ['\\p{ASCII}', '\\p{ASCII}'],
  Alpha: ['A-Za-z', '\\p{Alpha}'],
  Digit: ['0-9', '\\p{Nd}'],
  Alnum: ['A-Za-z0-9', '\\p{Alpha}\\p{Nd}'],
  Punct: ['!-/:-@\\[-`{-~', '\\p{P}'],
  Graph: ['!-~', '^\\p{Z}\\p{Cc}\\p{Cs}\\p{Cn}'],
  Print: [' -~', '^\\p{Zl}\\p{Zp}\\p{Cc}\\p{Cs}\\p{Cn}'],
  Blank: [' \\t', '\\p{Zs}\\t'],
  Cntrl: ['\\x00-\\x1f\\x7f', '\\p{Cc}'],
  XDigit: ['0-9a-fA-F', '\\p{Nd}\\p{Hex_Digit}'],
  Space: [' \\t-\\r', '\\p{White_Space}'],
  Word: ['\\w', WORD],
};

const IGNORABLE = '\\x00-\\x08\\x0e-\\x1b\\x7f-\\x9f\\p{Cf}';

/** By name in lower case, without separators. JavaScript knows no Unicode blocks (`In…`), so only common ones are here. */
const OTHERS: Readonly<Record<string, string>> = {
  all: '\\p{Any}',
  l1: '\\x00-\\xff',
  ld: '\\p{L}\\p{Nd}',
  istitlecase: '\\p{Lt}',
  iswhitespace: '\\p{White_Space}',
  ishexdigit: '\\p{Nd}\\p{Hex_Digit}',
  javalowercase: '\\p{Lowercase}',
  javauppercase: '\\p{Uppercase}',
  javatitlecase: '\\p{Lt}',
  javaalphabetic: '\\p{Alpha}',
  javaideographic: '\\p{Ideographic}',
  javadigit: '\\p{Nd}',
  javadefined: '\\p{Assigned}',
  javaletter: '\\p{L}',
  javaletterordigit: '\\p{L}\\p{Nd}',
  javaspacechar: '\\p{Z}',
  javawhitespace: '\\t-\\r\\x1c-\\x20\\u1680\\u2000-\\u2006\\u2008-\\u200a\\u2028\\u2029\\u205f\\u3000',
  javaisocontrol: '\\p{Cc}',
  javamirrored: '\\p{Bidi_Mirrored}',
  javajavaidentifierstart: '\\p{L}\\p{Nl}\\p{Sc}\\p{Pc}',
  javajavaidentifierpart: `\\p{L}\\p{Nl}\\p{Sc}\\p{Pc}\\p{Nd}\\p{Mc}\\p{Mn}${IGNORABLE}`,
  inbasiclatin: '\\p{ASCII}',
  inlatin1supplement: '\\x80-\\xff',
  inlatinextendeda: '\\u0100-\\u017f',
  inlatinextendedb: '\\u0180-\\u024f',
  incombiningdiacriticalmarks: '\\u0300-\\u036f',
  ingreek: '\\u0370-\\u03ff',
  incyrillic: '\\u0400-\\u04ff',
  inhebrew: '\\u0590-\\u05ff',
  inarabic: '\\u0600-\\u06ff',
  inhiragana: '\\u3040-\\u309f',
  inkatakana: '\\u30a0-\\u30ff',
  incjkunifiedideographs: '\\u4e00-\\u9fff',
  inhangulsyllables: '\\uac00-\\ud7af',
};

/**
 * Undefined for an unknown name.
 * @param isUnicode whether the flag `U` is set
 */
export function namedClass(name: string, isUnicode: boolean): CodePoints | undefined {
  if (!/^[\w =-]+$/.test(name)) return undefined;
  const bare = name.replace(/^Is/, '').replace(/^(gc|general_category|sc|script)=/i, '');
  const posix = Object.hasOwn(POSIX, bare) ? POSIX[bare] : undefined;
  if (posix !== undefined) return isUnicode || bare !== name ? codePointsOf(posix[1]) : codePointsOf(posix[0], 0x7f);
  const key = name
    .toLowerCase()
    .replace(/^(blk|block)=/, 'in')
    .replace(/[ _-]/g, '');
  if (Object.hasOwn(OTHERS, key)) return codePointsOf(OTHERS[key] ?? '');
  const capitalized = bare.toLowerCase().replace(/(?<=^|_)./g, (letter) => letter.toUpperCase());
  return property(bare) ?? property(capitalized) ?? property(`Script=${capitalized}`);
}

function property(name: string): CodePoints | undefined {
  try {
    return codePointsOf(`\\p{${name}}`);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
