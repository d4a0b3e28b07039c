import { expect, it } from 'vitest';
import { KeyFamilies } from './key-families.ts';

const numbersOf = (...commands: string[]): number[] => {
  const families = new KeyFamilies();
  return commands.flatMap((command) => {
    const words = command.split(' ');
    const [name = ''] = words;
    return families.of({ name, shape: name }, words);
  });
};

it('gives keys that differ only in their ids one number', () => {
  expect(numbersOf('INCR hits:17', 'INCR views:17', 'INCR hits:42')).toEqual([1, 2, 1]);
});

it('knows a wait for several queues in any order', () => {
  expect(numbersOf('BRPOP mail images 1', 'BRPOP images mail 1', 'BRPOP mail 1')).toEqual([
    1, 1, 2,
  ]);
});
