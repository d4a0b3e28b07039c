import { expect, it } from 'vitest';
import { Answers } from './answers.ts';

it.each([1, 40, 1_000])('numbers equal contents alike, in any parts of size %i', (size) => {
  const answers = new Answers();
  const answerTo = (shape: string, ...parts: string[]) => {
    const content = answers.begin();
    for (const part of parts) content.add(part.repeat(size));
    return content.finish(shape).answer;
  };
  expect(answerTo('GET', 'é', 'é')).toBe(1);
  expect(answerTo('GET', 'è', 'é')).toBe(2);
  expect(answerTo('GET', 'éé')).toBe(1);
  expect(answerTo('HGET', 'è', 'é')).toBe(1);
});
