import 'uplot/dist/uPlot.min.css';
import './style.css';
import { render } from 'preact';
import { App } from './app.tsx';
import { SESSION } from './calls.ts';
import { makeTextVisible } from './visible-text.ts';
import { applyTheme } from './theme.ts';

applyTheme();
makeTextVisible();
// Tabs share the session, so a tab would otherwise show one user and act as another.
addEventListener('storage', ({ key }) => key === SESSION && location.reload());
render(<App />, document.body.appendChild(document.createElement('div')));
