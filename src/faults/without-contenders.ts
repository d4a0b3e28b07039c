/**
 * A `FaultContext` for injecting faults where only servers run, without any contenders. Faults on
 * servers and on their links work as usual. Anything that needs a contender throws.
 */

import { InfrastructureError } from '../model/errors.ts';
import { randomFrom } from '../model/random.ts';
import { clockFrom, newOrigin } from '../model/time.ts';
import type { Cluster } from '../servers/cluster.ts';
import type { ContenderControl } from '../testbed/contender-control.ts';
import { ActiveEffects } from './active-effects.ts';
import type { FaultContext } from './fault.ts';

const throwNoContenders = (): never => {
  throw new InfrastructureError('there are no contenders here');
};

const NO_CONTENDERS: ContenderControl = {
  alive: [],
  askers: [],
  gate: throwNoContenders,
  cancel: throwNoContenders,
  recover: throwNoContenders,
  states: throwNoContenders,
  stop: throwNoContenders,
  resume: throwNoContenders,
  kill: throwNoContenders,
  restart: throwNoContenders,
  block: throwNoContenders,
  wall: throwNoContenders,
  setVanished: throwNoContenders,
  setClock: throwNoContenders,
  checkClock: throwNoContenders,
};

/** `seed` decides random targets, such as `a replica`. */
export const withoutContenders = (
  cluster: Cluster,
  seed: string,
  signal: AbortSignal,
): FaultContext => ({
  cluster,
  contenders: NO_CONTENDERS,
  proxy: {
    setTrap: throwNoContenders,
    switchConnections: throwNoContenders,
    silenceJobFetches: throwNoContenders,
  },
  clock: clockFrom(newOrigin()),
  random: randomFrom(seed),
  signal,
  holder: undefined,
  votesOf: () => [],
  activeEffects: new ActiveEffects(),
  next: throwNoContenders,
});
