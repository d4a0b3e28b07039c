/**
 * If a container is frozen while the engine starts its health check, the engine answers no question
 * about that container until the check times out, usually after 30 s. So a freeze avoids that moment.
 */

import type { ContainerInspectInfo } from 'dockerode';
import { until } from '../../../model/deadline.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';

const DEFAULT_INTERVAL: Millis = 30_000;
/** A busy engine may need this long to freeze a container. */
const FREEZE_TIME: Millis = 1_000;
/** A check that has not ended after this time is long past its start. */
const CHECK_LIMIT: Millis = 5_000;
const POLL_INTERVAL: Millis = 25;

const lastCheckOf = ({ State }: ContainerInspectInfo) => State.Health?.Log?.at(-1)?.End;

/** Resolves at once, unless a check is running or is due. It then waits for the end of that check. */
export const betweenHealthChecks = async (
  inspect: () => Promise<ContainerInspectInfo>,
  engineTime: () => Promise<string>,
): Promise<void> => {
  const container = await inspect();
  const { State, Config } = container;
  if (!State.Health || !State.Running || State.Paused) return;
  const last = lastCheckOf(container);
  const interval = nanosToMillis(Config.Healthcheck?.Interval ?? 0) || DEFAULT_INTERVAL;
  const sinceLast = Date.parse(await engineTime()) - Date.parse(last ?? State.StartedAt);
  if (sinceLast + FREEZE_TIME < interval) return;
  const hasEnded = async () => lastCheckOf(await inspect()) !== last || undefined;
  await until(CHECK_LIMIT, 'a health check', hasEnded, undefined, POLL_INTERVAL).catch(() => {});
};
