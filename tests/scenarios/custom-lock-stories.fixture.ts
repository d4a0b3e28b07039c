/**
 * The stories on servers that have no built-in lock, with the verdict for the program that runs
 * them.
 */
import type { Verdict } from '../../src/model/verdict.ts';

/** The story has a test of its own, with other options or further assertions. */
const ELSEWHERE = 'elsewhere';

type Stories = Readonly<Record<string, Verdict | typeof ELSEWHERE>>;

export const CUSTOM_LOCK_STORIES = {
  kubernetes: {
    baseline: 'holds',
    'long-work': 'holds',
    latency: 'holds',
    'idle-restart': 'holds',
    'cut-off-briefly': 'holds',
    'lost-connection': 'holds',
    'holder-power-loss': 'holds',
    'pause-node': 'holds',
    'delayed-release': 'holds',
    'clock-skew': 'holds',
    // kubernetes.e2e.test.ts
    'node-crash-majority': ELSEWHERE,
    'crash-restart': ELSEWHERE,
    'pause-holder': ELSEWHERE,
    'fenced-holder': ELSEWHERE,
    'cut-off-holder': ELSEWHERE,
  },
  other: {
    latency: 'holds',
    'crash-restart-empty': 'violated',
    'idle-restart': 'holds',
    'cut-off-briefly': 'holds',
    'holder-power-loss': 'holds',
    'pause-node': 'violated',
    'refused-holder': 'violated',
    'clock-skew': 'holds',
    'kill-holder': 'holds',
    'delayed-release': 'holds',
    // any-server.e2e.test.ts
    baseline: ELSEWHERE,
    'long-work': ELSEWHERE,
    'crash-restart': ELSEWHERE,
    'pause-holder': ELSEWHERE,
    'lost-connection': ELSEWHERE,
    'cut-off-holder': ELSEWHERE,
    // tests/other-servers
    'fenced-holder': ELSEWHERE,
    'each-in-turn': ELSEWHERE,
    'last-one-standing': ELSEWHERE,
  },
} as const satisfies Readonly<Record<string, Stories>>;

/** Each command has a preflight, so one command runs several stories. */
const STORIES_PER_COMMAND = 5;

interface Batch {
  /** For the command line. */
  readonly names: string;
  readonly results: readonly { readonly scenario: string; readonly verdict: Verdict }[];
}

export const batchesOf = (stories: Stories): readonly Batch[] => {
  const all = Object.entries(stories).flatMap(([scenario, verdict]) =>
    verdict === ELSEWHERE ? [] : [{ scenario, verdict }],
  );
  return Array.from({ length: Math.ceil(all.length / STORIES_PER_COMMAND) }, (_, index) => {
    const results = all.slice(index * STORIES_PER_COMMAND, (index + 1) * STORIES_PER_COMMAND);
    return { names: results.map(({ scenario }) => scenario).join(), results };
  });
};
