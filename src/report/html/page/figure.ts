/**
 * Browser code of the HTML report: the interactive figure of one run. It stacks the timeline above
 * the charts of waiting times and grants, keeps all of them on the same time range, and handles the
 * keyboard, the filter and resizing.
 */

import type uPlot from 'uplot';
import type { Picture } from '../picture-data.ts';
import { type ChartContext, marginFor } from './chart.ts';
import { MEANINGS } from './colors.ts';
import { Lanes, seconds } from './lanes.ts';
import { grantsChart, waitsChart } from './rates.ts';

const USAGE_HINT =
  'Point at a bar for details. Drag to zoom in, double-click to zoom out. Keys: ← → + − 0.';
/** A key press scrolls or zooms by this share of the visible time. */
const STEP = 0.2;

const toolLine = (...content: readonly (Node | string)[]): HTMLElement => {
  const line = document.createElement('div');
  line.className = 'tools';
  line.append(...content);
  return line;
};

/** Explains only the colours that this picture has. */
const legendOf = ({ shows, lanes, overlaps }: Picture): HTMLElement => {
  const drawn = new Set<string>([
    ...lanes.flatMap(({ bars }) => bars.map(([kind]) => kind)),
    ...overlaps.map(() => 'overlap'),
  ]);
  const meanings = Object.entries(MEANINGS[shows]).filter(([kind]) => drawn.has(kind));
  const entries = meanings.map(([kind, meaning]) => {
    const entry = document.createElement('span');
    const color = document.createElement('i');
    // A `span` is a lasting fault. Every other kind has a CSS variable of its own name.
    color.style.background = `var(--${kind === 'span' ? 'fault' : kind})`;
    entry.append(color, meaning);
    return entry;
  });
  return toolLine(...entries);
};

export class RunFigure {
  readonly #container: HTMLElement;
  readonly #fullRange: readonly [from: number, to: number];
  readonly #lanes: Lanes;
  readonly #charts: readonly uPlot[];
  readonly #caption: HTMLElement;
  #isSettingRange = false;

  constructor(container: HTMLElement, picture: Picture) {
    this.#container = container;
    this.#fullRange = [picture.from, Math.max(picture.to, picture.from + 1)];
    this.#caption = document.createElement('output');
    this.#caption.className = 'caption';
    container.append(legendOf(picture));
    const context: ChartContext = {
      container,
      fullRange: this.#fullRange,
      margin: marginFor(picture, container),
      onRangeChange: (from: number, to: number) => this.#setRange(from, to),
    };
    this.#lanes = new Lanes(context, picture, (words) => {
      this.#caption.textContent = words;
    });
    container.append(this.#caption, this.#tools());
    // `waits` has an entry for each successful acquire. Without any, both charts would be empty.
    this.#charts = [
      this.#lanes.chart,
      ...(picture.waits.length > 0
        ? [waitsChart(context, picture), grantsChart(context, picture)]
        : []),
    ];
    container.tabIndex = 0;
    container.setAttribute(
      'aria-label',
      `Timeline of ${picture.lanes.length} lanes. The text beside it says what happened.`,
    );
    container.addEventListener('keydown', (event) => this.#onKeyDown(event));
    new ResizeObserver(() => this.#resize()).observe(container);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.#redraw());
  }

  /** Zooms in on a time span, in milliseconds, with a margin on both sides. */
  show(from: number, to: number): void {
    const padding = Math.max(20, (to - from) / 2);
    this.#setRange(from - padding, to + padding);
    this.#container.scrollIntoView({ block: 'nearest' });
    this.#container.focus({ preventScroll: true });
  }

  #setRange(from: number, to: number): void {
    // Setting a chart's scale calls back into this method, which must not recurse.
    if (this.#isSettingRange) return;
    this.#isSettingRange = true;
    const [first, last] = this.#fullRange;
    const min = Math.max(first, from);
    const max = Math.min(last, to);
    if (max > min) {
      for (const chart of this.#charts) chart.setScale('x', { min, max });
      this.#caption.textContent = `${seconds(min)} to ${seconds(max)}`;
    }
    this.#isSettingRange = false;
  }

  #onKeyDown(event: KeyboardEvent): void {
    if (event.target !== this.#container || event.ctrlKey || event.metaKey || event.altKey) return;
    const { min = 0, max = 0 } = this.#lanes.chart.scales['x'] ?? {};
    const step = (max - min) * STEP;
    // How far each key moves the left and the right edge. `0` zooms all the way out.
    const moves: Readonly<Record<string, readonly [number, number]>> = {
      ArrowLeft: [-step, -step],
      ArrowRight: [step, step],
      '+': [step, -step],
      '-': [-step, step],
      0: [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY],
    };
    const [left, right] = moves[event.key] ?? [];
    if (left === undefined || right === undefined) return;
    event.preventDefault();
    const [first, last] = this.#fullRange;
    // A scroll moves both edges alike. It is shortened at an end of the run, to keep the zoom.
    const isScroll = left === right;
    const scroll = isScroll ? Math.min(Math.max(left, first - min), last - max) : undefined;
    this.#setRange(min + (scroll ?? left), max + (scroll ?? right));
  }

  #tools(): HTMLElement {
    const filter = document.createElement('input');
    filter.type = 'search';
    filter.placeholder = 'Filter lanes';
    filter.setAttribute('aria-label', 'Show only lanes with this name or key');
    filter.addEventListener('input', () => this.#lanes.filter(filter.value));
    return toolLine(USAGE_HINT, filter);
  }

  #resize(): void {
    const width = this.#container.clientWidth;
    // A hidden run has no width.
    for (const chart of this.#charts) {
      if (width > 0 && width !== chart.width) chart.setSize({ width, height: chart.height });
    }
  }

  #redraw(): void {
    for (const chart of this.#charts) chart.redraw(false);
  }
}
