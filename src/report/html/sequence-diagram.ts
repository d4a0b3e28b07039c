/**
 * Draws a proof as an SVG sequence diagram, for the HTML report. Each party (an instance, a server
 * or the test) gets a vertical lifeline. A query is an arrow with its reply, and an event is a box.
 */

import { isContenderName } from '../../model/scenario.ts';
import type { DecidingPart, Proof, ProofLine } from '../../model/stored/breach.ts';
import { proofInWords, proofTime } from '../outcome/proof-in-words.ts';
import { widthOf } from '../text/columns.ts';
import { escapeControls } from '../text/escape.ts';
import { wrap } from '../text/wrap.ts';
import type { DelayedQuery } from '../timeline/finding-timeline.ts';
import { html } from './text.ts';

/** Sizes in pixels. The labels have a monospace font of 12 px. */
const CHARACTER_WIDTH = 7.3;
const LINE_HEIGHT = 16;
const TIME_COLUMN = 64;
const HEADER_HEIGHT = 26;
const ROW_GAP = 12;

export const DECIDING_LABELS: Readonly<Record<DecidingPart, string>> = {
  write: 'the deciding write',
  read: 'the read that missed the latest data',
};

const charactersPerLabelLine = (parties: number): number => (parties <= 3 ? 40 : 28);

/**
 * Orders the lifelines: the first client, the servers, the other clients, and the test. In this
 * order, most arrows cross no lifeline.
 *
 * A line of the proof with a `node` is a query from its `actor` to that server. A line without one
 * is an event of its `actor`.
 */
const partiesOf = (proof: readonly ProofLine[]): string[] => {
  const parties = [
    ...new Set(proof.flatMap(({ actor, node }) => (node === undefined ? [actor] : [actor, node]))),
  ];
  // The clients are the contenders, and whoever else sends a query.
  const clients = parties.filter(
    (name) =>
      isContenderName(name) ||
      proof.some(({ actor, node }) => actor === name && node !== undefined),
  );
  const servers = parties.filter((name) => !clients.includes(name) && name !== 'test');
  // The set keeps each name at its first place, so `parties` only adds the test at the end.
  return [...new Set([...clients.slice(0, 1), ...servers, ...clients.slice(1), ...parties])];
};

const label = (lines: readonly string[], x: number, top: number, cssClass: string): string =>
  lines
    .map(
      (line, index) =>
        `<text class="${cssClass}" x="${x}" y="${top + (index + 1) * LINE_HEIGHT - 4}">${html(line)}</text>`,
    )
    .join('');

const arrow = (from: number, to: number, y: number, cssClass: string): string => {
  const tipBase = to - Math.sign(to - from) * 8;
  return `<path class="${cssClass}" d="M${from} ${y}H${tipBase}"/><path class="tip" d="M${to} ${y}L${tipBase} ${y - 4}V${y + 4}Z"/>`;
};

const box = (
  lines: readonly string[],
  x: number,
  top: number,
  height: number,
  cssClass: string,
): string => {
  const width = Math.round(Math.max(0, ...lines.map(widthOf)) * CHARACTER_WIDTH) + 16;
  return `<rect class="${cssClass}" x="${x - width / 2}" y="${top}" width="${width}" height="${height}" rx="4"/>`;
};

/** An arrow may pass a lifeline. The label's backdrop hides it there. */
const arrowLabel = (lines: readonly string[], x: number, top: number, cssClass: string): string =>
  box(lines, x, top - 1, lines.length * LINE_HEIGHT + 2, 'backdrop') +
  label(lines, x, top, cssClass);

interface Row {
  readonly svg: string;
  readonly height: number;
}

interface Layout {
  readonly xOf: (party: string) => number;
  readonly linesOf: (text: string) => string[];
}

const eventRow = (
  { actor, text, outcome }: ProofLine,
  top: number,
  { xOf, linesOf }: Layout,
): Row => {
  const lines = linesOf(outcome === undefined ? text : `${text}: ${outcome}`);
  const height = lines.length * LINE_HEIGHT + 6;
  return {
    svg: box(lines, xOf(actor), top, height, 'event') + label(lines, xOf(actor), top + 3, 'said'),
    height,
  };
};

/** The query stands above its arrow, and the outcome below the arrow of the reply. */
const queryRow = (
  { actor, text, outcome }: ProofLine,
  node: string,
  top: number,
  { xOf, linesOf }: Layout,
): Row => {
  const from = xOf(actor);
  const to = xOf(node);
  const middle = (from + to) / 2;
  const queryLines = linesOf(text);
  const replyLines = linesOf(outcome ?? '');
  const queryY = top + queryLines.length * LINE_HEIGHT + 4;
  const query = arrowLabel(queryLines, middle, top, 'said') + arrow(from, to, queryY, 'request');
  if (replyLines.length === 0) return { svg: query, height: queryY + 4 - top };
  const replyY = queryY + 11;
  const reply =
    arrow(to, from, replyY, 'reply') + arrowLabel(replyLines, middle, replyY + 3, 'outcome');
  return { svg: query + reply, height: replyY + 3 + replyLines.length * LINE_HEIGHT - top };
};

/** Why a line stands out, if it does. `kind` is a CSS class. */
const highlightOf = (
  { decides, line, node }: ProofLine,
  delayed: DelayedQuery | undefined,
): { readonly kind: string; readonly words: string } | undefined => {
  const isDelayed = node !== undefined && line === delayed?.line;
  const labels = [isDelayed ? delayed.label : [], decides ? DECIDING_LABELS[decides] : []].flat();
  if (labels.length === 0) return undefined;
  return { kind: decides ? `deciding-${decides}` : 'delayed', words: labels.join(', and ') };
};

/** `delayed` is the query at which the test has interfered, if the history shows one. */
export const sequenceDiagram = (shown: Proof, delayed?: DelayedQuery): string => {
  const parties = partiesOf(shown.proof);
  if (parties.length === 0) return '';
  const characters = charactersPerLabelLine(parties.length);
  const laneWidth = Math.round(characters * CHARACTER_WIDTH) + 24;
  const layout: Layout = {
    xOf: (party) => TIME_COLUMN + laneWidth * (parties.indexOf(party) + 0.5),
    linesOf: (text) => wrap(escapeControls(text), characters, ''),
  };
  const width = TIME_COLUMN + laneWidth * parties.length;
  let top = HEADER_HEIGHT + ROW_GAP;
  const rows = shown.proof.map((line) => {
    const highlight = highlightOf(line, delayed);
    const rowTop = top;
    if (highlight) top += LINE_HEIGHT + 4;
    const { svg, height } =
      line.node === undefined
        ? eventRow(line, top, layout)
        : queryRow(line, line.node, top, layout);
    const time = label([proofTime(line.at, shown)], TIME_COLUMN - 8, top + 3, 'moment');
    top += height + ROW_GAP;
    if (!highlight) return `<g>${time}${svg}</g>`;
    const band = `<rect class="band" x="1" y="${rowTop - 4}" width="${width - 2}" height="${top - rowTop - 4}" rx="6"/>`;
    return `<g class="${highlight.kind}">${band}${label([highlight.words], 12, rowTop, 'tag')}${time}${svg}</g>`;
  });
  const lifelines = parties.map((party) => {
    const x = layout.xOf(party);
    const name = layout.linesOf(party).slice(0, 1);
    return `<path class="lifeline" d="M${x} ${HEADER_HEIGHT}V${top}"/>${box(name, x, 1, HEADER_HEIGHT - 1, 'party')}${label(name, x, 6, 'title')}`;
  });
  const inWords = html(proofInWords(shown).join('; ').replace(/ +/g, ' '));
  return `<div class="sequence"><svg role="img" aria-label="${inWords}" width="${width}" viewBox="0 0 ${width} ${top}">${lifelines.join('')}\n${rows.join('\n')}</svg></div>`;
};
