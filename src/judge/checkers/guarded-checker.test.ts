import { expect, it } from 'vitest';
import { HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { RunState } from '../../history/run-state.ts';
import { EventDispatcher } from './event-dispatcher.ts';
import { crashesIn, GuardedChecker } from './guarded-checker.ts';

it('stops calling handlers after one of them throws, and goes on calling the others', () => {
  const dispatcher = new EventDispatcher(new RunState());
  const calls: string[] = [];
  const on = (name: string, fails: boolean) => ({
    enter: () => {
      calls.push(`${name} enter`);
      if (fails) throw new Error('a mistake');
    },
    exit: () => void calls.push(`${name} exit`),
  });
  const failing = {
    name: 'ledger',
    on: on('one', true),
    conclude: () => expect.unreachable(),
  } as const;
  const guarded = new GuardedChecker(failing, dispatcher);
  dispatcher.add(on('other', false));
  new HistoryBuilder()
    .turn('c1')
    .finish()
    .forEach((event, index) => {
      dispatcher.dispatch(event, index + 1);
    });
  expect(calls).toEqual(['one enter', 'other enter', 'other exit']);
  expect(crashesIn([guarded.conclude(0, [])])).toEqual(['the check ledger failed: a mistake']);
});
