/**
 * A test helper that feeds a list of events to one checker, as the judge does with a real run's
 * history, and returns the checker's result.
 */
import { RunState } from '../../history/run-state.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import { arrangementOf } from '../../model/topology.ts';
import type { CheckResult } from '../../model/verdict.ts';
import type { Checker } from './checker.ts';
import { EventDispatcher } from './event-dispatcher.ts';

/** `begin`: fields that replace those of the first line. `before`: the results of other checks. */
export const runChecker = (
  Check: (new (run: RunState) => Checker) | ((run: RunState) => Checker),
  events: readonly HistoryEvent[],
  begin: Partial<Begin> = {},
  before: readonly CheckResult[] = [],
): CheckResult => {
  const deciding = arrangementOf(begin.topology ?? '');
  const run = new RunState({ ...(events[0] as Begin), ...(deciding && { deciding }), ...begin });
  // Only a class has a prototype, since the functions that create checkers are arrows.
  const checker: Checker = Check.prototype
    ? Reflect.construct(Check, [run])
    : (Check as (run: RunState) => Checker)(run);
  const dispatcher = new EventDispatcher(run);
  for (const handlers of [checker.on ?? []].flat()) dispatcher.add(handlers);
  for (const [index, event] of events.entries()) dispatcher.dispatch(event, index + 1);
  dispatcher.end();
  return checker.conclude(dispatcher.lastAt, before);
};
