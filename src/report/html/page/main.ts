/**
 * The entry point of the script that is embedded in the HTML report. It draws the timeline of each
 * run when its row is first opened, opens the row that a link points to, and adds the search field.
 */
import type { Picture } from '../picture-data.ts';
import 'uplot/dist/uPlot.min.css';
import { RunFigure } from './figure.ts';
import './page.css';
import { addSearch } from './search.ts';

const figures = new Map<Element, RunFigure>();

/** The figure of a run, which is drawn on first use. Undefined if the run has no timeline. */
const figureOf = (run: Element): RunFigure | undefined => {
  const container = run.querySelector<HTMLElement>('.picture');
  const data = container?.querySelector('script')?.textContent;
  if (!container || !data) return undefined;
  const figure = figures.get(run) ?? new RunFigure(container, JSON.parse(data) as Picture);
  figures.set(run, figure);
  return figure;
};

for (const run of document.querySelectorAll('.run')) {
  const drawIfShown = (): void => {
    if (!(run instanceof HTMLDetailsElement) || run.open) figureOf(run);
  };
  run.addEventListener('toggle', drawIfShown);
  drawIfShown();
  for (const button of run.querySelectorAll<HTMLButtonElement>('button[data-from]')) {
    button.hidden = run.querySelector('.picture') === null;
    button.addEventListener('click', () =>
      figureOf(run)?.show(Number(button.dataset['from']), Number(button.dataset['to'])),
    );
  }
}

/** A link to a run, or to the skipped scenarios, opens it. */
const openLinkTarget = (): void => {
  const target = document.getElementById(location.hash.slice(1));
  if (target instanceof HTMLDetailsElement) target.open = true;
};
addEventListener('hashchange', openLinkTarget);
openLinkTarget();

addSearch();
