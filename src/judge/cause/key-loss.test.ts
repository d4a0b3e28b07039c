import { expect, it } from 'vitest';
import { bytesOf } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../check-history.ts';
import { Talk } from '../duties/talk.fixture.ts';

const NODES = { nodes: ['postgres-1'] };

const afterRestart = async (happen: (talk: Talk) => Talk): Promise<string> => {
  const talk = new Talk({ topology: 'postgresql-single', ttl: 8_000, ...NODES }).watch('off');
  talk.acquireAndEnter('c1', NODES).observed({ 'postgres-1': 'c1' }, 8_000);
  for (const phase of ['inject', 'proved', 'heal', 'healed'] as const) {
    talk.fault('kill', phase, NODES);
  }
  happen(talk).acquireAndEnter('c2', NODES).exitAndRelease('c1').exitAndRelease('c2');
  return (await checkHistory(bytesOf(talk.finish()))).outcome.join(' ');
};

it('blames a restart for a row that was gone before any query', async () => {
  expect(await afterRestart((talk) => talk.observed({ 'postgres-1': null }))).toContain(
    "came back without c1's key",
  );
});

it('names no cause if a query may have deleted the row', async () => {
  const why = await afterRestart((talk) =>
    talk
      .send('c2', 'burst', 'ok', undefined, { node: 'postgres-1' })
      .observed({ 'postgres-1': null }),
  );
  expect(why).toContain(
    "Afterwards c1's key was gone, and the history does not show what removed it.",
  );
  expect(why).not.toContain('came back without');
});
