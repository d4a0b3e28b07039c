import { expect, it } from 'vitest';
import { parseDockerfile } from './dockerfile.ts';

it.each([
  'ENV PORT=8000',
  'ENV PORT 8000',
  'ENV DEBUG=1 PORT=8000',
  'ENV TITLE="a PORT=1" \\\n  PORT="8000" NOTE=\'PORT=2\'',
  'ENV PORT=8000\nRUN python <<E\nfrom x import y\nE',
  'ARG DEBUG PORT=8000\nARG PORT',
])('reads the port from %j', (instruction) => {
  expect(parseDockerfile(`FROM node\n${instruction}\nEXPOSE $PORT`)?.exposed).toEqual(['8000']);
});

it('continues a line with the character that `escape` names', () => {
  expect(parseDockerfile('# escape=`\nFROM node\nEXPOSE 1 `\n  2')?.exposed).toEqual(['1', '2']);
});
