import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { shellWords } from './shell-words.ts';

it('has a shell read the same words', () => {
  const words = ['python', 'my worker.py', "it's", '$HOME', '--name=a', '', '*'];
  expect(
    execFileSync('sh', ['-c', `printf '%s\\n' ${shellWords(words)}`], { encoding: 'utf8' })
      .split('\n')
      .slice(0, -1),
  ).toEqual(words);
});
