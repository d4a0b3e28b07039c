/**
 * Tells whether the first process of a container can hear its stop signal. The kernel treats that
 * process like the init of a machine: a signal for which it has no handler does not end it, but is
 * dropped. So `sh -c 'migrate && serve'` never hears of a deploy, and is killed after the grace
 * period, in the middle of its work.
 */

import { constants } from 'node:os';
import type { Container } from 'dockerode';
import { hasSignalIn } from '../../proc-stat.ts';
import { nodeScriptOptions, type RelayAccess } from './engine-access.ts';
import { runToEnd } from './one-off.ts';

const PRINT_STATUS = "process.stdout.write(require('fs').readFileSync('/proc/1/status'))";
/**
 * These init programs hear signals although /proc shows no handler, since they wait in
 * sigtimedwait(2).
 */
const INITS = /^(?:docker-init|dumb-init|tini|catatonit)/;

/** An image may name its signal as `SIGQUIT`, `QUIT` or `3`. */
const signalNamed = (text: string): NodeJS.Signals | undefined =>
  (Object.keys(constants.signals) as NodeJS.Signals[]).find((name) =>
    [name, name.slice('SIG'.length), String(constants.signals[name])].includes(text.toUpperCase()),
  );

/** The status has the name of the main thread, which Node.js changes in versions 24 and 26. */
const programIn = (status: string): string | undefined =>
  /^Name:\s*(.+)$/m.exec(status)?.[1]?.replace(/^(?:node-)?MainThread$/, 'node');

/** @param status the text of /proc/1/status in the container */
export const whyDeafIn = (status: string, stopSignal: string): string | undefined => {
  const program = programIn(status);
  const signal = signalNamed(stopSignal);
  if (program === undefined || signal === undefined || signal === 'SIGKILL') return undefined;
  // The kernel keeps a signal that the process catches (`SigCgt`) or blocks (`SigBlk`).
  const hears =
    INITS.test(program) ||
    hasSignalIn(status, 'SigCgt', signal) ||
    hasSignalIn(status, 'SigBlk', signal);
  return hears
    ? undefined
    : `${program} is the first process of its container, and has no handler for ${signal}`;
};

/**
 * Whether the process may be deaf although /proc shows a handler. Node.js always has one. Unless
 * the application replaces it, that handler only removes itself and raises the signal again, which
 * the kernel then drops. So only sending the signal can tell.
 */
export const mayHaveDummyHandler = (status: string): boolean => programIn(status) === 'node';

/**
 * The text of /proc/1/status in a container. Its image may have no shell, so a container of ours
 * looks into its table of processes.
 */
export const statusOfFirstProcess = async (
  engine: RelayAccess,
  container: Container,
  signal: AbortSignal,
): Promise<string> => {
  const options = nodeScriptOptions(engine, PRINT_STATUS, {
    NetworkMode: 'none',
    PidMode: `container:${container.id}`,
  });
  let status = '';
  await runToEnd(engine, 'a look at a first process', await engine.create('look', options), {
    onOutput(_stream, chunk) {
      status += String(chunk);
    },
    signal,
  });
  return status;
};
