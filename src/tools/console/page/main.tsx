import 'uplot/dist/uPlot.min.css';
import './style.css';
import { render } from 'preact';
import { App } from './app.tsx';
import { makeTextVisible } from './visible-text.ts';
import { applyTheme } from './theme.ts';

applyTheme();
makeTextVisible();
render(<App />, document.body.appendChild(document.createElement('div')));
