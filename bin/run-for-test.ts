/**
 * Makes the runs of `testLock` in a process of its own: a test's fake timers, mocks and time limit
 * do not reach them.
 */
import { SCENARIOS } from '../chaos/catalogue.ts';
import type { LockTestOrder } from '../src/cli/api/lock-test.ts';
import { maskOutput } from '../src/cli/output/output.ts';
import { runForTest } from '../src/cli/test-command/run-for-test.ts';
import { answerCalls } from '../src/servers/runtime/answer-calls.ts';
import { CONSENT_HINT } from '../src/testbed/guard/consent.ts';
import { withStartOver } from '../src/testbed/guard/start-over.ts';
import { commandMask } from '../src/testbed/privacy/command-mask.ts';

const CONSENT_IN_CODE = 'If you accept that, give testLock the option allowUnguarded: true';

maskOutput();
answerCalls(
  (order: LockTestOrder) => withStartOver(() => runForTest(order, SCENARIOS)),
  (message) => commandMask.text(message).replace(CONSENT_HINT, CONSENT_IN_CODE),
);
// The test is over, or its process has ended: the run removes what it started, as after Ctrl-C.
// If no run is going on, a signal would end this process before it has removed its private folders.
process.once('disconnect', () => process.emit('SIGTERM', 'SIGTERM') || process.exit());
