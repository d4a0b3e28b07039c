/**
 * The pictures of one run: who was inside when, and how long they waited. All show the same stretch
 * of time.
 */

import type uPlot from 'uplot';
import type { Picture } from '../picture.ts';
import { marginFor } from './chart.ts';
import { MEANING } from './colors.ts';
import { Lanes, seconds } from './lanes.ts';
import { grantsChart, waitsChart } from './rates.ts';

const KEYS =
  'Point at a bar for details. Drag to zoom in, double-click to zoom out. Keys: ← → + − 0.';
/** A key scrolls or zooms by this part of the visible time. */
const STEP = 0.2;

const toolLine = (...content: readonly (Node | string)[]): HTMLElement => {
  const line = document.createElement('div');
  line.className = 'tools';
  line.append(...content);
  return line;
};

/** Explains only the colours that this picture has. */
const legendOf = ({ lanes, overlaps }: Picture): HTMLElement => {
  const drawn = new Set<string>([
    ...lanes.flatMap(({ bars }) => bars.map(([kind]) => kind)),
    ...overlaps.map(() => 'overlap'),
  ]);
  const entries = MEANING.filter(([kind]) => drawn.has(kind)).map(([kind, meaning]) => {
    const entry = document.createElement('span');
    const color = document.createElement('i');
    color.style.background = `var(--${kind === 'span' ? 'fault' : kind})`;
    entry.append(color, meaning);
    return entry;
  });
  return toolLine(...entries);
};

export class RunFigure {
  readonly #place: HTMLElement;
  readonly #all: readonly [from: number, to: number];
  readonly #lanes: Lanes;
  readonly #charts: readonly uPlot[];
  readonly #caption: HTMLElement;
  #moving = false;

  constructor(place: HTMLElement, picture: Picture) {
    this.#place = place;
    this.#all = [picture.from, Math.max(picture.to, picture.from + 1)];
    this.#caption = document.createElement('output');
    this.#caption.className = 'caption';
    place.append(legendOf(picture));
    const common = {
      place,
      all: this.#all,
      margin: marginFor(picture, place),
      moved: (from: number, to: number) => this.#move(from, to),
    };
    this.#lanes = new Lanes(common, picture, (words) => {
      this.#caption.textContent = words;
    });
    place.append(this.#caption, this.#tools());
    this.#charts = [
      this.#lanes.chart,
      ...(picture.waits.length > 0
        ? [waitsChart(common, picture), grantsChart(common, picture)]
        : []),
    ];
    place.tabIndex = 0;
    place.setAttribute(
      'aria-label',
      `Timeline of ${picture.lanes.length} lanes. The text beside it says what happened.`,
    );
    place.addEventListener('keydown', (event) => this.#pressed(event));
    new ResizeObserver(() => this.#resize()).observe(place);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.#redraw());
  }

  /** Zooms in on a time span, with a margin on both sides. */
  show(from: number, to: number): void {
    const around = Math.max(20, (to - from) / 2);
    this.#move(from - around, to + around);
    this.#place.scrollIntoView({ block: 'nearest' });
    this.#place.focus({ preventScroll: true });
  }

  #move(from: number, to: number): void {
    // Each chart reports its own move, which must not start another.
    if (this.#moving) return;
    this.#moving = true;
    const [first, last] = this.#all;
    const min = Math.max(first, from);
    const max = Math.min(last, to);
    if (max > min) {
      for (const chart of this.#charts) chart.setScale('x', { min, max });
      this.#caption.textContent = `${seconds(min)} to ${seconds(max)}`;
    }
    this.#moving = false;
  }

  #pressed(event: KeyboardEvent): void {
    if (event.target !== this.#place || event.ctrlKey || event.metaKey || event.altKey) return;
    const { min = 0, max = 0 } = this.#lanes.chart.scales['x'] ?? {};
    const step = (max - min) * STEP;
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
    const [first, last] = this.#all;
    // Scrolling stops at an end, and keeps the zoom.
    const scroll = left === right ? Math.min(Math.max(left, first - min), last - max) : undefined;
    this.#move(min + (scroll ?? left), max + (scroll ?? right));
  }

  #tools(): HTMLElement {
    const filter = document.createElement('input');
    filter.type = 'search';
    filter.placeholder = 'Filter lanes';
    filter.setAttribute('aria-label', 'Show only lanes with this name or key');
    filter.addEventListener('input', () => this.#lanes.filter(filter.value));
    return toolLine(KEYS, filter);
  }

  #resize(): void {
    const width = this.#place.clientWidth;
    // A hidden run has no width.
    for (const chart of this.#charts) {
      if (width > 0 && width !== chart.width) chart.setSize({ width, height: chart.height });
    }
  }

  #redraw(): void {
    for (const chart of this.#charts) chart.redraw(false);
  }
}
