/**
 * Finds contenders that escape a network fault. Contenders are meant to reach each server through a
 * link, where such faults act. But some clients ask a cluster for its members, and then connect to
 * them directly. The fault does not hit such a client, so no verdict of the run could be trusted.
 *
 * While a fault on a link is active, this looks at the contenders' open connections. If one leads
 * directly to a server, it records the fault as unproved and ends the run.
 */

import { BypassError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { every } from '../../model/ticks.ts';
import type { Millis } from '../../model/time.ts';
import type { Cluster } from '../../servers/cluster.ts';
import type { InjectedFaults } from './injected-faults.ts';
import type { InjectedFault, NemesisLog } from './nemesis-log.ts';

const LOOK_EVERY: Millis = 250;
/**
 * A look reads all sockets of the machine, and a failover lasts for minutes. So a fault that has had
 * this many looks gets the further ones at longer intervals.
 */
const QUICK_LOOKS = 40;
const LATER_LOOK_EVERY: Millis = 2_000;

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
   * With `every`, the detectors of all runs look at the same moment, so the machine's connections
   * are listed only once.
   */
  readonly #timers = [
    every(LOOK_EVERY, () => this.#lookIfAny((looks) => looks < QUICK_LOOKS)),
    every(LATER_LOOK_EVERY, () => this.#lookIfAny((looks) => looks >= QUICK_LOOKS)),
  ];
  readonly #lookCounts = new WeakMap<InjectedFault, number>();
  readonly #options: BypassDetectorOptions;
  /** The faults whose bypass has been reported, so that each is reported only once. */
  readonly #reported = new Set<InjectedFault>();
  /** Listing the connections may take longer than the interval between two looks. */
  #isLooking = false;
  #isDisposed = false;

  constructor(options: BypassDetectorOptions) {
    this.#options = options;
  }

  /** @param isDue is asked for each active fault, with the number of looks that it has had */
  #lookIfAny(isDue: (looks: number) => boolean): void {
    const looksAt = (injected: InjectedFault): number => this.#lookCounts.get(injected) ?? 0;
    const faults = this.#options.injectedFaults.active.filter(
      (injected) => !this.#reported.has(injected) && this.#linksOf(injected).length > 0,
    );
    if (this.#isLooking || !faults.map(looksAt).some(isDue)) return;
    for (const injected of faults) this.#lookCounts.set(injected, looksAt(injected) + 1);
    this.#isLooking = true;
    void this.#look(faults).finally(() => {
      this.#isLooking = false;
    });
  }

  async #look(faults: readonly InjectedFault[]): Promise<void> {
    const { connections, log, onBypass } = this.#options;
    const connected = [...((await connections()) ?? [])];
    if (this.#isDisposed) return;
    for (const injected of faults) {
      const [bypass] = connected.flatMap(([contender, addresses]) => {
        const reached = this.#bypassed(injected, contender, addresses);
        return reached.length === 0
          ? []
          : [`${contender} is connected to ${list(reached)} past its link`];
      });
      if (bypass === undefined) continue;
      this.#reported.add(injected);
      const error = new BypassError(`${bypass}, and no fault reaches it there`, {
        hint: 'Let its client use only the addresses in its environment.',
      });
      log.proof(injected, { proved: false, detail: error.message });
      onBypass(error);
    }
  }

  /**
   * The links from contenders to servers that the fault acts on. Links between servers are left
   * out.
   */
  #linksOf({ fault }: InjectedFault): Cluster['links'] {
    return this.#options.cluster.links.filter(
      ({ name, ofContenders }) => ofContenders && fault.targets.includes(name),
    );
  }

  /** Servers behind the fault's links to which this contender has a direct connection. */
  #bypassed(
    injected: InjectedFault,
    contender: string,
    connected: ReadonlySet<string>,
  ): readonly string[] {
    // A link from `contenders` is shared by all who have none of their own.
    const ownLinks = this.#linksOf(injected).filter(
      ({ from }) => from === contender || from === 'contenders',
    );
    return [...new Set(ownLinks.map(({ to }) => to))].filter((node) =>
      this.#options.cluster.directAddresses(node).some((address) => connected.has(address)),
    );
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    for (const timer of this.#timers) timer[Symbol.dispose]();
  }
}
