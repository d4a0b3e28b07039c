/**
 * What a report's page does once it is open: draws each run when it is first shown, follows links
 * to runs, and searches them.
 */
import type { Picture } from '../picture.ts';
import 'uplot/dist/uPlot.min.css';
import { RunFigure } from './figure.ts';
import './page.css';
import { addSearch } from './search.ts';

const figures = new Map<Element, RunFigure>();

const drawnIn = (run: Element): RunFigure | undefined => {
  const place = run.querySelector<HTMLElement>('.picture');
  const data = place?.querySelector('script')?.textContent;
  if (!place || !data) return undefined;
  const figure = figures.get(run) ?? new RunFigure(place, JSON.parse(data) as Picture);
  figures.set(run, figure);
  return figure;
};

for (const run of document.querySelectorAll('.run')) {
  const drawIfShown = (): void => {
    if (!(run instanceof HTMLDetailsElement) || run.open) drawnIn(run);
  };
  run.addEventListener('toggle', drawIfShown);
  drawIfShown();
  for (const button of run.querySelectorAll<HTMLButtonElement>('button[data-from]')) {
    button.hidden = run.querySelector('.picture') === null;
    button.addEventListener('click', () =>
      drawnIn(run)?.show(Number(button.dataset['from']), Number(button.dataset['to'])),
    );
  }
}

/** A link to a run, or to the skipped scenarios, opens it. */
const follow = (): void => {
  const target = document.getElementById(location.hash.slice(1));
  if (target instanceof HTMLDetailsElement) target.open = true;
};
addEventListener('hashchange', follow);
follow();

addSearch();
