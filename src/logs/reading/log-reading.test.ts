import { expect, it, onTestFinished, vi } from 'vitest';
import { RecordMaker } from '../formats/record-maker.ts';
import { readingsOf } from './log-reading.ts';

it('parses no more lines than the sample needs', async () => {
  const parse = vi.spyOn(RecordMaker.prototype, 'ofLine');
  onTestFinished(() => parse.mockRestore());
  const chunk = Buffer.from('w1 acquired lock orders\nw1 released lock orders\n'.repeat(1_000));
  async function* open() {
    yield chunk;
  }
  await readingsOf([{ name: 'a.log', bytes: chunk.length, open }], {});
  expect(parse).toHaveBeenCalledTimes(400);
});
