import { expect, it } from 'vitest';
import { splitProgram } from '../commands/run-command.ts';
import { createProgram } from '../program.ts';

it.each([
  ['--request POST /buy', "--request 'POST /buy'"],
  ['--request post /buy {a:1} -- python app.py', "--request 'post /buy'"],
  ['--request=PUT /buy @body.json python app.py', "--request 'PUT /buy'"],
  ['--request POST http://localhost/buy', "--request 'POST /orders'"],
  ['--request POST_/buy {a:1} -- python app.py', 'body inside the quotes'],
  ['--request POST_/buy --header Authorization: Bearer abc', "--header 'Authorization: …'"],
  ['--request POST_/buy --setup python app.py migrate -- python app.py', 'whole value in quotes'],
  ['--request POST_/buy python app.py', 'Put -- before'],
  ['failover', 'use `run`'],
])('explains the stray words of `test %s`', async (line, hint) => {
  const words = line.split(' ').map((word) => word.replace('_', ' '));
  const { argv, command } = splitProgram(['node', 'redlock-chaos', 'test', ...words], []);
  await expect(createProgram([], command).parseAsync([...argv])).rejects.toMatchObject({
    exitCode: 64,
    hint: expect.stringContaining(hint),
  });
});
