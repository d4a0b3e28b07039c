/** What the nemesis gets for a run of an application: copies that are ready, and a way to keep a holder inside. */
import { startsWithStory } from '../../../model/application.ts';
import { pause } from '../../../model/deadline.ts';
import { SERVICE_START_LIMIT, type ServiceTraits } from '../../../model/service.ts';
import type { Contenders } from '../../testbed/contenders.ts';
import type { LiveHistory } from '../../testbed/live-history.ts';
import type { ServiceWitness } from '../witness/witnesses.ts';
import { ApplicationDetention } from './application-detention.ts';
import { BACKLOG, Readiness } from './readiness.ts';
import type { ServiceRun } from './stage.ts';

interface StageOptions {
  readonly service: ServiceTraits;
  /** The copies that start at once. */
  readonly copies: readonly string[];
  /** Its work is due once in a period. */
  readonly isPeriodic: boolean;
  readonly history: LiveHistory;
  readonly witness: ServiceWitness;
  readonly contenders: Contenders;
  readonly signal: AbortSignal;
}

/** Call it before the copies start. */
export const applicationStage = ({
  service,
  copies,
  isPeriodic,
  history: { watch, clock, writer },
  witness,
  contenders,
  signal,
}: StageOptions): ServiceRun => {
  const { application, log, hasOwnWork } = service;
  const detainer = new ApplicationDetention(witness, log?.leader !== undefined);
  const readiness = new Readiness({ contenders, clock, isUnannounced: witness.isUnannounced });
  watch.onEvent((event) => {
    detainer.follow(event);
    readiness.see(event);
  });
  return {
    async stage() {
      if (application && !startsWithStory(application)) {
        await readiness.of(copies, { limit: SERVICE_START_LIMIT, hasLoad: !hasOwnWork }, signal);
        if (application.takesTurns && hasOwnWork) await readiness.afterTurns(copies, application.interval, signal);
        else if (isPeriodic) await pause(BACKLOG, signal);
        writer.append({ type: 'milestone', step: 'start', what: 'ready', detail: 'all copies are ready' }, clock.now());
      }
      return { key: '', contenders, watch, detainer, go: async () => {} };
    },
    [Symbol.dispose]() {
      void detainer.releaseAll();
      witness[Symbol.dispose]();
    },
  };
};
