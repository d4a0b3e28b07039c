import { expect, it } from 'vitest';
import { chooseFrames } from './choose-frames.ts';

const own = (...lines: number[]) => lines.map((line) => ({ file: 'shop.py', line }));
const outside = (...lines: number[]) =>
  own(...lines).map((frame) => ({ ...frame, isOutside: true }) as const);

it.each([own, outside])('drops the wrapper, and keeps three frames (%#)', (at) => {
  expect(chooseFrames(at(1, 2, 3, 4, 5), at(1, 9, 3, 4, 5))).toEqual(at(2, 3, 4));
});

it('keeps a line that sends both queries', () => {
  expect(chooseFrames(own(1, 2), own(1, 2))).toEqual(own(1, 2));
});

it('prefers the frames of the project', () => {
  expect(chooseFrames([...outside(1), ...own(2)], [])).toEqual(own(2));
});
