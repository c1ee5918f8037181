/** Shows the characters that are invisible, or that change how other text is displayed, as escapes. */
import { Fragment, options, type ComponentChildren } from 'preact';

/** Control characters except tabs and line ends, line separators, spaces without width, and the marks of direction. */
const HIDDEN = /[^\P{Cc}\t\n\r]|\r(?!\n)|[\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]/gu;

function escaped(character: string): string {
  const code = character.charCodeAt(0);
  return code < 0x100 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u${code.toString(16).padStart(4, '0')}`;
}

export const visible = (text: string): string => text.replace(HIDDEN, escaped);

const visibleIn = (children: ComponentChildren): ComponentChildren =>
  typeof children === 'string' ? visible(children) : Array.isArray(children) ? children.map(visibleIn) : children;

/** Applies to the text of all elements, because names of groups, clients and headers come from other programs too. */
export function makeTextVisible(): void {
  options.vnode = ({ type, props }) => {
    if ((typeof type === 'string' || type === Fragment) && 'children' in props)
      props.children = visibleIn(props.children);
  };
}
