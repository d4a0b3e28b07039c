import { expect, it } from 'vitest';
import { OutputTail } from './output-tail.ts';

const tailOf = (output: string): OutputTail => {
  const tail = new OutputTail();
  for (const line of output.split('\n')) tail.add(line);
  return tail;
};

it.each([
  [
    'Error [ERR_X]: no package\n    at load (x.js) {\n  error: 1\n}\n\nNode.js v20.20.2\n',
    'its last error: Error [ERR_X]: no package',
  ],
  [
    `java.io.IOException: closed\n${'\tat a.b(C.java)\n'.repeat(50)}`,
    'its last line: java.io.IOException: closed',
  ],
  [`error: long ago\n${'working\n'.repeat(20)}bye`, 'its last line: bye'],
  [
    "Error: listen EADDRINUSE\n    at listen (net.js)\nEmitted 'error' event on Server instance at:\n}",
    'its last error: Error: listen EADDRINUSE',
  ],
  ['\n', undefined],
])('sums up output %#', (output, summary) => expect(tailOf(output).summary).toBe(summary));

it('keeps the last 20 lines', () => {
  const lines = Array.from({ length: 30 }, (_, index) => `  line ${index}`);
  expect(tailOf(lines.join('\n\n')).lines).toEqual(lines.slice(10));
});
