/**
 * Pins the plans that follow from a measurement, on every topology: the stories of an application,
 * and the trials and scripts of a data service. Update them as plans.test.ts says. A line shows the
 * outline of a plan, and ends with a digest of all its details.
 */

import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import { expectationInWords } from '../judge/verdict/expectation-in-words.ts';
import type { Application } from '../model/application.ts';
import type { DataFault } from '../model/data.ts';
import type { FaultSpec, Step } from '../model/scenario.ts';
import { TOPOLOGY_KINDS, type TopologyKind } from '../model/topology.ts';
import { APPLICATION_STORIES } from './application/stories/application-stories.ts';
import { scriptOf } from './data/play/rounds/script.ts';
import { faultControlOf, topologyOfCases } from './data/search/plan/plan-data.ts';
import { injectedFaultsOf, planFault } from './data/search/plan/plan-faults.ts';
import type { DataService } from './data/service/data-service.ts';
import { profileOf, SERVICE, serviceOn } from './data/service/service.fixture.ts';
import { inline } from './inline.fixture.ts';

const digestOf = (plan: unknown): string =>
  `#${createHash('sha256').update(inline(plan)).digest('hex').slice(0, 6)}`;

/** Topologies with the same plan share its line. */
const linesOf = (title: string, planOn: (on: TopologyKind) => string | undefined): string[] => {
  const plans = TOPOLOGY_KINDS.map(planOn);
  const distinct = [...new Set(plans)];
  return distinct.flatMap((plan) => {
    const topologies = TOPOLOGY_KINDS.filter((_, index) => plans[index] === plan);
    const where = distinct.length === 1 ? '' : ` on ${topologies.join(' ')}`;
    return plan === undefined ? [] : `  ${title}${where}: ${plan}`;
  });
};

const faultInWords = ({ kind, nodes }: FaultSpec): string => (nodes ? `${kind}(${nodes})` : kind);

const WORKER: Application = {
  callsWork: true,
  lease: 5_000,
  takeover: { kind: 'after', delay: 5_000 },
  takeoverLimit: 65_000,
  renews: true,
  interval: 500,
  longestHold: Number.POSITIVE_INFINITY,
  isLeader: false,
  handsOver: true,
  period: undefined,
};
const WITHOUT_LEASE: Application = { ...WORKER, lease: undefined, renews: false };

const APPLICATIONS: Readonly<Record<string, Application>> = {
  queue: { ...WORKER, jobs: {} },
  leader: { ...WORKER, isLeader: true, lease: 40_000 },
  'periodic job': { ...WITHOUT_LEASE, interval: 2_000, period: 2_000 },
  migration: { ...WITHOUT_LEASE, worksOnce: true, takeover: { kind: 'after', delay: 100 } },
  'endless lock': { ...WITHOUT_LEASE, takeover: { kind: 'never' } },
};

const stepInWords = (step: Step): string =>
  'inject' in step ? faultInWords(step.inject) : step.name;

it('plans the stories of a measured application as pinned', async () => {
  const lines = Object.entries(APPLICATIONS).flatMap(([name, application]) => [
    name,
    ...Object.entries(APPLICATION_STORIES).flatMap(([scenario, build]) =>
      linesOf(scenario, (on) => {
        const story = build(
          application,
          on,
          SCENARIOS.find((one) => one.name === scenario)?.stories[on],
        );
        if (!story || !('steps' in story)) return story && 'refused';
        const steps = story.steps.map(stepInWords).join(' ');
        return `${steps} = ${expectationInWords(story.expect)} ${digestOf(story)}`;
      }),
    ),
  ]);
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('plans/measured-application.txt');
});

const dataPlanOf = (fault: DataFault, service: DataService): string => {
  const profile = profileOf(['read', 'write', 'commit'], { lease: 40_000 });
  const { cases, skipped } = planFault(fault, {
    service,
    fewestServers: topologyOfCases([], service),
    profile,
    barriers: ['locks'],
    safePlaces: profile.requests.map((at) => ({ at, barrier: 'locks', keptOut: 'refused' })),
    hasRace: false,
    takeover: { kind: 'after', delay: 40_000 },
  });
  if (skipped) return skipped;
  const topology = topologyOfCases(cases, service);
  const scripts = [...cases, ...cases.map(faultControlOf)].map(({ trial }) =>
    scriptOf(trial, { ...profile, topology }),
  );
  const steps = scripts[0]?.map((step) => ('fault' in step ? faultInWords(step.fault) : step.do));
  const servers = topology === service.on ? '' : ', on one server';
  return `${steps?.join(' ')}${servers} ${digestOf({ cases, scripts })}`;
};

const COMMAND = { kind: 'commands', servers: [{ name: 'locks', command: 'locks' }] } as const;

const SOURCES: Readonly<Record<string, DataService['source']>> = {
  'with --data': SERVICE.source,
  'without --data': { kind: 'program', command: ['shop'] },
};

it('plans the trials and scripts of a data service as pinned', async () => {
  const lines = Object.entries(SOURCES).flatMap(([name, source]) => [
    name,
    ...injectedFaultsOf(SERVICE).flatMap((fault) =>
      linesOf(fault, (on) =>
        dataPlanOf(fault, serviceOn(on, source.data, on === 'other' ? COMMAND : undefined)),
      ),
    ),
  ]);
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('plans/data-service.txt');
});
