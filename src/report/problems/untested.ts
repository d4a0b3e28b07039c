/** Names in a few words what a test of failovers has left out. `--verbose` has the whole list. */

import { byReportOrder, failoverCaseOf } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { LOST_WRITE, NOTHING_REPLICATED } from '../../model/lost-writes.ts';
import { list } from '../../model/phrases.ts';
import { LEFT_OUT_BY_ONLY, LEFT_OUT_BY_SKIP } from '../../model/situation-names.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import { hasOpenLostWrites } from '../scorecard/data-answers.ts';
import { MOST_NAMED } from '../scorecard/failovers-in-words.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import { namesIn } from './trouble-problem.ts';

const untriedInWords = (card: Scorecard, { recovery }: TestFacts): string[] => {
  const untried = (recovery?.untried ?? []).filter(({ cannotOccur }) => !cannotOccur);
  const { serverOf } = namesIn(card);
  return [...grouped(untried, ({ why }) => why)].map(([why, alike]) => {
    const isChoice = why === LEFT_OUT_BY_ONLY || why === LEFT_OUT_BY_SKIP;
    if (isChoice && alike.length > MOST_NAMED) return 'the other failovers';
    const cases = alike.map(({ failover }) => failoverCaseOf(failover)).sort(byReportOrder);
    const names = [...grouped(cases, serverOf)].map(
      ([server, own]) => `${list(own.map(({ failover }) => failover))} on ${server}`,
    );
    return `${list(names)}${isChoice ? '' : ` (${why})`}`;
  });
};

const laggingReplicaInWords = ({ only, data }: TestFacts): string[] => {
  if (!only?.includes('failover') || hasOpenLostWrites(data)) return ['a lagging replica'];
  const { skipped = NOTHING_REPLICATED, untried } = data?.faults[LOST_WRITE] ?? {};
  if (untried) return ['a lagging standby of the database'];
  return skipped === NOTHING_REPLICATED ? [] : [`a lagging replica (${skipped})`];
};

export const untestedByFailoverTest = (card: Scorecard, facts: TestFacts): string[] => {
  const { subject, situations } = card;
  const race = situations.find(({ question }) => question === subject.race);
  const hasRaces = subject.noun === 'service' && (race?.outcome ?? 'not-tested') === 'not-tested';
  const uncompared = facts.data?.serial?.uncompared ?? [];
  return [
    ...untriedInWords(card, facts),
    ...laggingReplicaInWords(facts),
    ...(uncompared.length > 0 ? [`the writes of ${list(uncompared)}`] : []),
    ...(hasRaces ? ['races'] : []),
    'crashes of your processes',
    'and more (see report --verbose)',
  ];
};
