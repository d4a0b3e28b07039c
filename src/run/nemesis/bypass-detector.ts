/**
 * Finds contenders whose client bypasses a link with a fault on it. The fault does not hit them, so
 * no verdict can be trusted.
 */

import { BypassError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { every } from '../../model/ticks.ts';
import type { Millis } from '../../model/time.ts';
import type { Cluster } from '../../servers/cluster.ts';
import type { InjectedFaults } from './injected-faults.ts';
import type { InjectedFault, NemesisLog } from './nemesis-log.ts';

const LOOK_EVERY: Millis = 250;

export interface BypassDetectorOptions {
  readonly cluster: Pick<Cluster, 'links' | 'directAddresses'>;
  /**
   * For each contender, the servers its programs are connected to, as `host:port`. Undefined if
   * this machine does not tell.
   */
  readonly connections: () => Promise<ReadonlyMap<string, ReadonlySet<string>> | undefined>;
  readonly injectedFaults: InjectedFaults;
  readonly log: NemesisLog;
  readonly onBypass: (error: BypassError) => void;
}

export class BypassDetector implements Disposable {
  /**
   * The detectors of all runs look at the same moment, so that the machine's connections are listed
   * once.
   */
  readonly #timer = every(LOOK_EVERY, () => this.#lookUnlessBusy());
  readonly #options: BypassDetectorOptions;
  /** Each fault is reported once. */
  readonly #reported = new Set<InjectedFault>();
  /** Listing the connections may take longer than the interval between two looks. */
  #isLooking = false;
  #isDisposed = false;

  constructor(options: BypassDetectorOptions) {
    this.#options = options;
  }

  #lookUnlessBusy(): void {
    if (this.#isLooking) return;
    this.#isLooking = true;
    void this.#look().finally(() => {
      this.#isLooking = false;
    });
  }

  async #look(): Promise<void> {
    const { injectedFaults, connections, log, onBypass } = this.#options;
    const faults = injectedFaults.active.filter(
      (named) => !this.#reported.has(named) && this.#linksOf(named).length > 0,
    );
    if (faults.length === 0) return;
    const connected = [...((await connections()) ?? [])];
    if (this.#isDisposed) return;
    for (const named of faults) {
      const [first] = connected.flatMap(([contender, addresses]) => {
        const reached = this.#bypassed(named, contender, addresses);
        return reached.length === 0
          ? []
          : [`${contender} is connected to ${list(reached)} past its link`];
      });
      if (first === undefined) continue;
      this.#reported.add(named);
      const error = new BypassError(`${first}, and no fault reaches it there`, {
        hint: 'Let its client use only the addresses in its environment.',
      });
      log.proof(named, { proved: false, detail: error.message });
      onBypass(error);
    }
  }

  #linksOf({ fault }: InjectedFault): Cluster['links'] {
    return this.#options.cluster.links.filter(
      ({ name, ofContenders }) => ofContenders && fault.targets.includes(name),
    );
  }

  /** Servers behind the fault's links to which this contender has a direct connection. */
  #bypassed(
    named: InjectedFault,
    contender: string,
    connected: ReadonlySet<string>,
  ): readonly string[] {
    const own = this.#linksOf(named).filter(
      ({ from }) => from === contender || from === 'contenders',
    );
    return [...new Set(own.map(({ to }) => to))].filter((node) =>
      this.#options.cluster.directAddresses(node).some((address) => connected.has(address)),
    );
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    this.#timer[Symbol.dispose]();
  }
}
