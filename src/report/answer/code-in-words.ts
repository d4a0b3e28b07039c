/** The lines of code of a finding, as all formats show them. */

import { list } from '../../model/phrases.ts';
import type { CodeFrame, CodeLocation } from '../../model/stored/code-location.ts';

type Frames = readonly CodeFrame[];

export const linesToEdit = (code: CodeLocation | undefined): Frames =>
  code?.edit ?? code?.frames.slice(0, 1) ?? [];

export const placeInWords = (frame: CodeFrame | undefined): string =>
  frame ? `${frame.file}:${frame.line}` : '';

const functionInWords = (frame: CodeFrame): string =>
  frame.function ? ` in ${frame.function}` : '';

const frameInWords = (frame: CodeFrame): string => placeInWords(frame) + functionInWords(frame);

const CALLED_FROM = ', called from ';

/** Splits a stack at the function to edit. If it lacks that function, all frames are `inner`. */
const splitAt = (edit: Frames, stack: Frames): { inner: Frames; callers: Frames } => {
  const index = stack.findIndex((frame) => edit.map(placeInWords).includes(placeInWords(frame)));
  return index === -1
    ? { inner: stack, callers: [] }
    : { inner: stack.slice(0, index), callers: stack.slice(index + 1) };
};

/** A query gets a line of its own only if another function than the one to edit sends it. */
const locationInWords = (code: CodeLocation): string[] => {
  const edit = linesToEdit(code);
  const [first, second] = edit;
  if (!first) return [];
  const marked = splitAt(edit, code.frames);
  const write = splitAt(edit, code.write ?? []);
  const callers = marked.callers.length > 0 ? marked.callers : write.callers;
  const lines = `${placeInWords(first)}${second ? ` and :${second.line}` : ''}`;
  const labelled = (label: string, frames: Frames): string[] =>
    frames.length > 0 ? [`${label}: ${frames.map(frameInWords).join(CALLED_FROM)}`] : [];
  return [
    [`Code: ${lines}${functionInWords(first)}`, ...callers.map(frameInWords)].join(CALLED_FROM),
    ...labelled(code.write ? 'Read' : 'Query', marked.inner),
    ...labelled('Write', write.inner),
  ];
};

export const codeInWords = (code: CodeLocation | undefined, places: Frames): string[] => {
  const location = code ? locationInWords(code) : [];
  // A location already names the first of the places.
  const otherPlaces = places.slice(location.length > 0 ? 1 : 0);
  return [
    ...location,
    code?.hint,
    otherPlaces.length > 0 && `The same mistake is at ${list(otherPlaces.map(frameInWords))}`,
  ].filter((line) => typeof line === 'string');
};
