/** What faults may use where only servers run, and no contenders. */
import { InfrastructureError } from '../model/errors.ts';
import { randomFrom } from '../model/random.ts';
import { clockFrom, newOrigin } from '../model/time.ts';
import type { Cluster } from '../servers/cluster.ts';
import type { ContenderControl } from '../testbed/contender-control.ts';
import { ActiveEffects } from './active-effects.ts';
import type { FaultContext } from './fault.ts';

const nobody = (): never => {
  throw new InfrastructureError('there are no contenders here');
};

const NO_CONTENDERS: ContenderControl = {
  alive: [],
  askers: [],
  gate: nobody,
  cancel: nobody,
  recover: nobody,
  states: nobody,
  stop: nobody,
  resume: nobody,
  kill: nobody,
  restart: nobody,
  block: nobody,
  wall: nobody,
  setClock: nobody,
  checkClock: nobody,
};

/** `seed`: for targets that are drawn, such as `a replica`. */
export const withoutContenders = (
  cluster: Cluster,
  seed: string,
  signal: AbortSignal,
): FaultContext => ({
  cluster,
  contenders: NO_CONTENDERS,
  tap: { setTrap: nobody },
  clock: clockFrom(newOrigin()),
  random: randomFrom(seed),
  signal,
  holder: undefined,
  votesOf: () => [],
  activeEffects: new ActiveEffects(),
  next: nobody,
});
