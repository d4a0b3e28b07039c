/**
 * Tells the user about an instance of their service that is slow to start: first as progress, and
 * then as an error when the time of `--start-timeout` is over. Both quote the file to which the
 * instance writes its output.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CrashError } from '../../model/errors.ts';
import { tailOf } from '../../model/file-part.ts';
import { lastLineInWords, lastLinesIn, showWait } from '../../model/long-wait.ts';
import { duration, list } from '../../model/phrases.ts';
import { serviceOutputOf } from '../../model/service.ts';
import type { Millis } from '../../model/time.ts';
import { portsOfGroup } from '../../servers/runtime/connections.ts';

const TAIL_BYTES = 65_536;

/**
 * The end of an instance's output. Empty if the instance has not been started yet.
 * @param since leaves out this many bytes at its beginning
 */
export const endOfOutput = (file: string, since = 0): string =>
  existsSync(file) ? tailOf(file, TAIL_BYTES, since) : '';

/**
 * Shows "waiting for c1 to start" until it is disposed of.
 * @param logs the folder with the output of the instances
 * @param instance returns the name of an instance that is still starting
 */
export const showStart = (
  doing: ((text: string) => void) | undefined,
  logs: string,
  instance: () => string,
  inWords: (instance: string) => string = String,
): Disposable =>
  showWait(
    doing,
    () => `${inWords(instance())} to start`,
    () => endOfOutput(join(logs, serviceOutputOf(instance()))),
  );

export const OWN_PORT_HINT =
  'Each instance needs a port of its own. Let it listen on the port in its PORT variable, or write {listen} where your command takes the port.';

/**
 * Such as `listens on port 3000`. Undefined if the instance listens on `port` too, or on none.
 * @param group its process group, which a container lacks
 */
export const wrongPortInWords = (
  group: number | undefined,
  port: number | string | undefined,
): string | undefined => {
  const ports = group === undefined || !port ? [] : portsOfGroup(group);
  if (ports.length === 0 || ports.includes(Number(port))) return undefined;
  return `listens on ${ports.length > 1 ? 'ports' : 'port'} ${list(ports.map(String))}`;
};

interface LateStart {
  /** Such as `c1`. */
  readonly instance: string;
  /** The value of `{listen}`, if the test has waited for that port. */
  readonly port?: number | string | undefined;
  /** Where that port leads if the instance is a container, such as `port 8000 of its container`. */
  readonly inContainer?: string | undefined;
  /** Its process group, unless it is a container. */
  readonly group?: number | undefined;
  /** What it has failed to do. Default: `listen on port N`, or else `finish starting`. */
  readonly goal?: string;
  readonly limit: Millis;
  /** The path of the file with its output. */
  readonly output: string;
}

/** The error for an instance that still runs, but did not get ready in time. */
export const lateStartError = (start: LateStart): CrashError => {
  const { instance, port, inContainer, limit, output } = start;
  const printed = endOfOutput(output);
  const goal =
    start.goal ?? (port ? `listen on ${inContainer ?? `port ${port}`}` : 'finish starting');
  const aboutPort = inContainer
    ? 'If it has another port, name that, as in --service web:8000. '
    : `${OWN_PORT_HINT} `;
  const wrongPort = wrongPortInWords(start.group, port);
  return new CrashError(
    `${instance} did not ${goal} within ${duration(limit)}${wrongPort ? `, but ${wrongPort}` : ''}; ${lastLineInWords(printed)}`,
    lastLinesIn(printed),
    `${port ? aboutPort : ''}If it needs longer, raise --start-timeout.`,
  );
};
