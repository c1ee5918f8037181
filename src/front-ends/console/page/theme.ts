import { refresh } from './calls.ts';

const THEME = 'ottla-theme';
export const systemIsDark = matchMedia('(prefers-color-scheme: dark)');
const systemTheme = (): string => (systemIsDark.matches ? 'dark' : 'light');

export const applyTheme = (): void =>
  void (document.documentElement.style.colorScheme = localStorage.getItem(THEME) ?? '');

/** A switch back to the theme of the system follows the system again. */
export function switchTheme(): void {
  const next = (localStorage.getItem(THEME) ?? systemTheme()) === 'dark' ? 'light' : 'dark';
  if (next === systemTheme()) localStorage.removeItem(THEME);
  else localStorage.setItem(THEME, next);
  applyTheme();
  // The plots draw themselves again.
  refresh();
}
