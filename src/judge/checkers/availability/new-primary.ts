/**
 * Tracks whether the contenders follow a failover. When a replica is promoted, it is the "unused
 * primary" until it answers an attempt at the lock, or is seen with the lock's key. If it stays
 * unused, the clients are probably still asking the old primary, and stalls.ts reports that.
 */
import { grantingNodes } from '../../../history/grant.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import type { Nanos } from '../../../model/time.ts';
import type { Handlers } from '../checker.ts';

export interface UnusedPrimary {
  readonly node: string;
  /** The line of the history that records its promotion. */
  readonly line: number;
  /** The node that granted the lock before. */
  readonly old: string | undefined;
  /** Since when no fault has kept contenders from reaching it. Undefined while one does. */
  servesSince: Nanos | undefined;
  /** When it was last seen without the lock's key; 0 if it never was. */
  freeAt: Nanos;
}

export class NewPrimary {
  /** Undefined as soon as the new primary is used or hit by a fault. */
  unused: UnusedPrimary | undefined;
  readonly #run: RunState;
  /** The node that granted the lock last. It is not updated while there is an unused primary. */
  #grantingNode: string | undefined;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    milestone: ({ what, node, at }, line) => {
      const dependsOnPrimary = this.#run.servers.needs === 'primary';
      if (what !== 'promoted' || node === undefined || !dependsOnPrimary) return;
      this.unused = { node, line, old: this.#grantingNode, servesSince: undefined, freeAt: 0 };
      this.#serversChanged(at);
    },
    fault: ({ at }) => {
      // Once a fault has hit the promoted node, it is unknown which node is the primary.
      if (this.#run.servers.primary === undefined) this.unused = undefined;
      this.#serversChanged(at);
    },
    // A node's reading is null if it lacks the key, and has a `value` if it has the key. Otherwise
    // the node did not answer, which shows nothing.
    observed: ({ nodes, from }) => {
      const reading = this.unused && nodes[this.unused.node];
      if (this.unused && reading === null) this.unused.freeAt = from;
      else if (reading && 'value' in reading) this.unused = undefined;
    },
    'ok acquire': ({ answers = [] }) => {
      const nodes = grantingNodes({ answers });
      if (!this.unused) {
        this.#grantingNode = nodes[0];
      } else if (nodes.length === 0 || nodes.includes(this.unused.node)) {
        // A grant that names no node may have come from the new primary.
        this.unused = undefined;
      }
    },
    'fail acquire': (event) => this.#refused(event),
    'info acquire': (event) => this.#refused(event),
  };

  #serversChanged(at: Nanos): void {
    if (this.unused) {
      this.unused.servesSince = this.#run.servers.primaryServes
        ? (this.unused.servesSince ?? at)
        : undefined;
    }
  }

  /** A refusal by the new primary also shows that a client has reached it. */
  #refused({ answers = [] }: EventOf<'fail' | 'info'>): void {
    const answered = answers.filter(
      ({ said }) => said !== 'timeout' && said !== 'error' && said !== 'unsent',
    );
    if (answered.some(({ node }) => node === this.unused?.node)) this.unused = undefined;
  }
}
