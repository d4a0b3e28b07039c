/**
 * Kills, pauses and throttles the servers in a run's containers, and reads their state. `Runtime`
 * documents the methods.
 */

import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import { until } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { ProcessControl } from '../preload.ts';
import { type PauseKind, type ProcessState, THROTTLE_PERIOD } from '../runtime.ts';
import { betweenHealthChecks } from './between-health-checks.ts';
import { call, callUnlessGone, inspect } from './call.ts';
import { psColumns } from './engine-kind.ts';
import type { Members } from './members.ts';
import { setContainerControl } from './process-controls.ts';
import { freeze, hasSeveralProcesses, processState } from './process-state.ts';

/** The period of CPU throttling, in microseconds. */
const CPU_PERIOD = 1_000 * THROTTLE_PERIOD;
const NO_CPU_QUOTA = -1;

const STOP_LIMIT: Millis = 5_000;
/**
 * The time for a server to write its data and end after a signal. It is shorter than a fault's own
 * limit, so that the error names the signal.
 */
const KILL_LIMIT: Millis = 9_000;

export class ServerProcesses {
  readonly #docker: Docker;
  readonly #members: Members;
  /**
   * Servers that were to get SIGSTOP, but were frozen with `docker pause` instead. `resume` must
   * undo that in the same way.
   */
  readonly #frozen = new Set<string>();
  readonly #processControls = new Map<string, Map<ProcessControl, Millis>>();
  #psColumns: Promise<string> | undefined;

  constructor(docker: Docker, members: Members) {
    this.#docker = docker;
    this.#members = members;
  }

  async #inspect(node: string): Promise<ContainerInspectInfo> {
    return inspect(node, this.#members.get(node));
  }

  /** The engine may be on another machine, with another clock. */
  async #engineTime(): Promise<string> {
    return (await call('asking for its time', () => this.#docker.info())).SystemTime;
  }

  async processId(node: string): Promise<number> {
    return (await this.#inspect(node)).State.Pid;
  }

  async kill(node: string, signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    const container = this.#members.get(node);
    const { State, Config } = await this.#inspect(node);
    // A clean shutdown uses the container's own stop signal, if it has one.
    const actualSignal =
      signal === 'SIGTERM' ? (Config as { StopSignal?: string }).StopSignal || signal : signal;
    await callUnlessGone(`killing ${node}`, (abortSignal) =>
      container.kill({ signal: actualSignal, abortSignal }),
    );
    this.#frozen.delete(node);
    // We compare process ids instead of waiting for the container: if something has started it
    // again, the wait would not end.
    await until(KILL_LIMIT, `${node} ending after ${actualSignal}`, async () => {
      const currentPid = await this.processId(node);
      // The engine reports the id 0 for a container that is not running.
      const hasEnded = currentPid === 0 || currentPid !== State.Pid;
      return hasEnded || undefined;
    });
  }

  async pause(node: string, how: PauseKind): Promise<void> {
    const container = this.#members.get(node);
    if (this.#frozen.has(node)) return;
    const isInStack = this.#members.serviceOfNode.has(node);
    // `stop` asks for SIGSTOP. That signal reaches only the first process, so a server with several
    // is frozen instead. So is every server of a stack, where a health check may add a process at
    // any time.
    const needsFreezer =
      how === 'stop' &&
      (isInStack || (await hasSeveralProcesses(container, node, await this.#psColumnsOfEngine())));
    if (needsFreezer) this.#frozen.add(node);
    if (needsFreezer || how === 'freeze') {
      if (isInStack)
        await betweenHealthChecks(
          () => this.#inspect(node),
          () => this.#engineTime(),
        );
      await freeze(node, container);
    } else {
      await call(`stopping ${node}`, (abortSignal) =>
        container.kill({ signal: 'SIGSTOP', abortSignal }),
      );
    }
    // The engine answers once the signal is sent. Threads on other CPUs stop a moment later.
    await until(STOP_LIMIT, `${node} stopping`, async () =>
      (await this.state(node)) === 'running' ? undefined : true,
    );
  }

  async resume(node: string, how: PauseKind): Promise<void> {
    const container = this.#members.get(node);
    const frozen = this.#frozen.delete(node) || how === 'freeze';
    await callUnlessGone(`resuming ${node}`, (abortSignal) =>
      frozen
        ? container.unpause({ abortSignal })
        : container.kill({ signal: 'SIGCONT', abortSignal }),
    );
  }

  async throttle(node: string, share: number): Promise<void> {
    const CpuQuota = share < 1 ? Math.round(CPU_PERIOD * share) : NO_CPU_QUOTA;
    await call(`throttling ${node}`, (abortSignal) =>
      this.#members.get(node).update({ CpuPeriod: CPU_PERIOD, CpuQuota, abortSignal }),
    );
  }

  async throttled(node: string): Promise<number> {
    const { cpu_stats } = await call(`asking how often ${node} was throttled`, (abortSignal) => {
      // dockerode accepts the signal, though its types do not say so.
      const options = { stream: false, 'one-shot': true, abortSignal } as const;
      return this.#members.get(node).stats(options);
    });
    return cpu_stats.throttling_data.throttled_periods;
  }

  async setProcessControl(node: string, control: ProcessControl, value: Millis): Promise<void> {
    const values = this.#processControls.getOrInsert(node, new Map()).set(control, value);
    const container = this.#members.get(node);
    const isDead = (await this.state(node)) === 'exited';
    await setContainerControl(container, node, values, isDead);
  }

  async state(node: string): Promise<ProcessState> {
    const container = this.#members.find(node);
    if (!container) return 'absent';
    return processState(container, node, await this.#psColumnsOfEngine());
  }

  #psColumnsOfEngine(): Promise<string> {
    this.#psColumns ??= psColumns(this.#docker);
    return this.#psColumns;
  }
}
