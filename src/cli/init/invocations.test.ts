import { expect, it } from 'vitest';
import { invocationsOf } from './invocations.ts';
import { partsOf } from './parallel-commands.ts';

const programsOf = (script: string): string[] =>
  invocationsOf(script, { folder: '.', variables: {} }).map(
    ({ folder, program, words }) => `${folder}: ${[program, ...words].join('|')}`,
  );

it.each([
  ['node web.js # then; npm run reset-db', ['.: node|web.js']],
  ['(cd api && node web.js)', ['api: node|web.js']],
  ['(cd api && node web.js); node jobs.js', ['api: node|web.js', '.: node|jobs.js']],
  ['cd api && node web.js & node jobs.js', ['api: node|web.js', '.: node|jobs.js']],
  ['cd api # the service\nnode web.js >log 2>&1', ['api: node|web.js']],
  ['if true; then hurl "a b.hurl"; fi', ['.: true', '.: hurl|a b.hurl']],
  ['hurl --variable id=$(date +%s) {url}', ['.: hurl|--variable|id=$(date +%s)|{url}']],
])('finds the programs of %j', (script, programs) => {
  expect(programsOf(script)).toEqual(programs);
});

it('gives a program the exported variables and its own', () => {
  const [invocation] = invocationsOf('export A="1 $X"; B=2 node web.js', {
    folder: '.',
    variables: {},
  });
  expect(invocation?.variables).toEqual({ A: '1 $X', B: '2' });
});

it.each([
  ['node web.js # & node jobs.js', ['node web.js # & node jobs.js']],
  ['node web.js &>log & node jobs.js # the queue', ['node web.js &>log', 'node jobs.js']],
  ['concurrently "node web.js" "node jobs.js" 2>&1', ['node web.js', 'node jobs.js']],
])('finds what %j starts side by side', (command, parts) => {
  expect(partsOf(command, '.').map((part) => part.command)).toEqual(parts);
});
