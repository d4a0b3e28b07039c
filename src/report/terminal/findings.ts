/** Draws the list of a test's findings, and then each finding with its proof. */

import { orderInWords } from '../outcome/difference-in-words.ts';
import { legendOf } from '../outcome/proof-in-words.ts';
import {
  cellsOfFinding,
  commandsOfFinding,
  introductionOf,
  LEVELS,
} from '../scorecard/finding-in-words.ts';
import { isOpen, type TestFinding } from '../scorecard/findings.ts';
import type { TestVerdict } from '../scorecard/test-verdict.ts';
import { cutTo, padLeft, padTo, widest } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawDifference } from './difference.ts';
import { offerLines } from './offer.ts';
import { drawProof } from './proof.ts';
import { drawShortDifference, drawShortProof } from './short-proof.ts';

/** Further warnings stay in the list, and `report` shows each by its id. */
const MAX_WARNINGS_DRAWN = 1;

const signOf = (finding: TestFinding, style: Style): string => {
  if (!isOpen(finding)) return style.dim(style.aside);
  const { level } = finding;
  return style[LEVELS[level].colour](
    { bug: style.fail, 'seen-once': style.unsure, warning: '!' }[level],
  );
};

/** Wraps a text to the right of `prefix`, and indents its further lines by `prefixWidth`. */
const wrapAfterPrefix = (
  prefix: string,
  prefixWidth: number,
  text: string,
  style: Style,
  paint = (line: string) => line,
): string[] =>
  wrap(text, style.width - prefixWidth, '').map(
    (line, at) => (at === 0 ? prefix : ' '.repeat(prefixWidth)) + paint(line),
  );

/** If any row is too wide for the terminal, every title gets a line to itself. */
const listLines = (findings: readonly TestFinding[], style: Style): string[] => {
  const rows = findings.map((finding) =>
    [finding.title, ...cellsOfFinding(finding), finding.id].map(style.text),
  );
  const widths = [0, 1, 2, 3].map((column) => widest(rows.map((row) => row[column] ?? '')));
  const digits = String(findings.length).length;
  const indent = ' '.repeat(5 + digits);
  const lines = rows.map((row) =>
    row
      .map((cell, column) => padTo(cell, widths[column] ?? 0))
      // A column that is empty in every row takes no room.
      .filter((padded) => padded !== '')
      .join('  ')
      .trimEnd(),
  );
  const fits = indent.length + widest(lines) <= style.width;
  return findings.flatMap((finding, at) => {
    const prefix = ` ${signOf(finding, style)} ${padLeft(`${at + 1}`, digits)}  `;
    if (fits) return prefix + lines[at];
    const [title = '', place = '', pairs = '', id = ''] = rows[at] ?? [];
    const details = `${indent}${padTo(id, widths[3] ?? 0)}  ${padTo(pairs, widths[2] ?? 0)}  ${place}`;
    return [...wrapAfterPrefix(prefix, indent.length, title, style), style.dim(details.trimEnd())];
  });
};

const acceptedLine = (finding: TestFinding, style: Style): string => {
  const { id, title, accepted } = finding;
  const text = style.text(`accepted  ${id}  ${title}${accepted ? ` (${accepted})` : ''}`);
  return ` ${signOf(finding, style)} ${style.dim(cutTo(text, style.width - 3))}`;
};

type ProofLength = 'whole' | 'short' | 'none';

const evidenceLines = (
  { breach, title }: TestFinding,
  length: ProofLength,
  style: Style,
): string[] => {
  const { difference, summary = '' } = breach;
  if (length === 'none') return [];
  if (length === 'short') {
    return [
      ...(difference ? [...drawShortDifference(difference, title, style), ''] : []),
      ...drawShortProof(breach, style),
    ];
  }
  return [
    ...wrap(style.text(summary), style.width, '   '),
    ...(difference ? [...drawDifference(difference, style), ''] : []),
    ...drawProof(breach, style),
  ];
};

/**
 * Leaves out the hint on how to get a line of code, which `legendLines` prints once for all
 * findings.
 */
const shortIntroductionOf = (finding: TestFinding): string[] =>
  introductionOf({ ...finding, notes: finding.notes.slice(0, 1) }).filter(
    (text) => text !== finding.breach.code?.hint,
  );

export const drawFinding = (
  finding: TestFinding,
  numberLabel: string,
  length: ProofLength,
  style: Style,
): string[] => {
  const { title, id, breach } = finding;
  const isWhole = length === 'whole';
  const paragraph = (text: string): string[] => wrap(style.text(text), style.width, '   ');
  const prefix = ` ${signOf(finding, style)} ${numberLabel}`;
  return [
    ...wrapAfterPrefix(
      prefix,
      3 + numberLabel.length,
      style.text(`${title} (${id})`),
      style,
      style.bold,
    ),
    ...(isWhole
      ? introductionOf(finding, Number.POSITIVE_INFINITY)
      : shortIntroductionOf(finding)
    ).flatMap(paragraph),
    ...evidenceLines(finding, length, style),
    ...(breach.advice ? paragraph(`To fix: ${breach.advice}`) : []),
    ...(isWhole ? commandsOfFinding(finding) : []).flatMap(([purpose, command]) =>
      offerLines(purpose, command, style, '   '),
    ),
  ];
};

/**
 * The notes below all short proofs, such as what the mark `>` means, so that no proof has to repeat
 * them.
 */
const legendLines = (drawn: readonly TestFinding[], style: Style): string[] => {
  const proof = drawn.flatMap(({ breach }) => breach.proof);
  const rows = drawn.flatMap(({ breach }) => breach.difference?.rows ?? []);
  const sentences = [
    ...(proof.some(({ actor }) => actor === 'c1')
      ? ['c1 and c2 are instances of your program.']
      : []),
    ...legendOf({ proof }),
    // Without an order, this gives only the note on hidden values.
    ...orderInWords({ rows, order: [], ignorable: [] }),
  ];
  return [
    ...wrap(sentences.join(' '), style.width, ' ').map(style.dim),
    ...[...new Set(drawn.flatMap(({ breach }) => breach.code?.hint ?? []))].flatMap((hint) =>
      wrap(style.text(hint), style.width, ' '),
    ),
  ];
};

/** The paragraphs above the proofs: how many findings there are, and a line for each. */
const overviewOf = (findings: readonly TestFinding[], counts: string, style: Style): string[][] => [
  wrap(counts, style.width, ' ').map(style.bold),
  [
    ...listLines(findings.filter(isOpen), style),
    ...findings.filter((one) => !isOpen(one)).map((finding) => acceptedLine(finding, style)),
  ],
];

/** Returns the lines of each paragraph, with every proof in full. */
export const drawWholeFindings = ({ findings, counts }: TestVerdict, style: Style): string[][] =>
  findings.length === 0
    ? []
    : [
        ...overviewOf(findings, counts, style),
        ...findings
          .filter(isOpen)
          .map((finding, at) => drawFinding(finding, `${at + 1}  `, 'whole', style)),
      ];

/**
 * Returns the lines of each paragraph. A single finding needs no list above its proof.
 * @param isCrowded the answer has no room for the proof of a warning
 */
export const drawShortFindings = (
  { findings, counts = '' }: Pick<TestVerdict, 'findings'> & { readonly counts?: string },
  isCrowded: boolean,
  style: Style,
): string[][] => {
  if (findings.length === 0) return [];
  const open = findings.filter(isOpen);
  const hidden = open.filter(({ level }) => level === 'warning').slice(MAX_WARNINGS_DRAWN);
  const drawn = open.filter((finding) => !hidden.includes(finding));
  const proved = drawn.filter(({ level }) => !isCrowded || level !== 'warning');
  const proofs = drawn.map((finding, at) =>
    drawFinding(finding, `${at + 1}  `, proved.includes(finding) ? 'short' : 'none', style),
  );
  const legend = legendLines(proved, style);
  const [onlyProof] = proofs;
  return onlyProof && findings.length === 1
    ? [[...onlyProof, ...legend]]
    : [...overviewOf(findings, counts, style), ...proofs, legend];
};

export const renderWholeFindings = (findings: readonly TestFinding[], style: Style): string =>
  findings
    .map((finding) => `\n${drawFinding(finding, '', 'whole', style).join('\n')}\n\n`)
    .join('');
