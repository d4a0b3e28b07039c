/** Chooses the few recorded requests that a stream repeats. */

import type { RouteLeftOut } from '../../../../../model/stored/recording.ts';
import type { Candidate, RouteCandidates } from './candidates.ts';
import type { RepeatabilityCheck } from './repeatability.ts';
import type { Repeatable } from './repeated-request.ts';

/** Each further request makes every run longer, since it must come many times before the fault. */
const MOST_ROUTES = 3;
const MOST_TRIED_ROUTES = 15;

const IS_LOGIN = 'part of the login';
const NOT_NEEDED = `the test repeats at most ${MOST_ROUTES} routes; choose them with --route`;
const NOT_TRIED = `the test tries at most ${MOST_TRIED_ROUTES} routes; choose them with --route`;

export interface Choice {
  readonly requests: readonly Repeatable[];
  readonly leftOut: readonly RouteLeftOut[];
}

interface Chosen {
  readonly candidate: Candidate;
  readonly request: Repeatable;
}

type Check = Pick<RepeatabilityCheck, 'check' | 'loginSteps'>;

const tryRoute = async (candidates: RouteCandidates, check: Check): Promise<Chosen | string> => {
  const reasons: string[] = [];
  for (const candidate of candidates) {
    const request = await check.check(candidate);
    if (typeof request !== 'string') return { candidate, request };
    reasons.push(request);
  }
  return reasons[0] as string;
};

/** A route goes first if no chosen one uses its server, which would otherwise stay untested. */
const nextAmong = (waiting: readonly RouteCandidates[], chosen: readonly Chosen[]) => {
  const used = new Set(chosen.flatMap(({ candidate }) => [...candidate.stores]));
  const addsStore = ([{ stores }]: RouteCandidates) => !stores.isSubsetOf(used);
  return waiting.find(addsStore) ?? waiting[0];
};

const comesFirst = ({ request: { visit } }: Candidate): boolean => visit.user.openers[0] === visit;

/** A login can often be repeated too. But it says little about the work, and may end a session. */
export const chooseRequests = async (
  all: readonly RouteCandidates[],
  check: Check,
): Promise<Choice> => {
  // The first `POST /cart` of a guest may begin a session, and the later ones are still work.
  const isLogin = ([last, first = last]: RouteCandidates): boolean =>
    check.loginSteps.has(last.request.visit) ||
    (comesFirst(last) && check.loginSteps.has(first.request.visit));
  const untried = new Set(all);
  const reasons = new Map<RouteCandidates, string>();
  const repeatable = new Map<RouteCandidates, Chosen>();
  const chosen = (): Chosen[] =>
    [...repeatable].flatMap(([route, one]) => (isLogin(route) ? [] : one));
  while (chosen().length < MOST_ROUTES && all.length - untried.size < MOST_TRIED_ROUTES) {
    const waiting = [...untried].filter((route) => !isLogin(route));
    // A user's first request is probably the login, which the trials of the others will show.
    const later = waiting.filter(([last]) => !comesFirst(last));
    const next = nextAmong(later.length > 0 ? later : waiting, chosen());
    if (!next) break;
    untried.delete(next);
    const result = await tryRoute(next, check);
    if (typeof result === 'string') reasons.set(next, result);
    else repeatable.set(next, result);
  }
  const requests = chosen().map(({ request }) => request);
  const whyUntried = requests.length < MOST_ROUTES ? NOT_TRIED : NOT_NEEDED;
  const leftOut = all.flatMap((candidates) => {
    const { route } = candidates[0].request;
    if (requests.some((request) => request.route === route)) return [];
    return { route, why: isLogin(candidates) ? IS_LOGIN : (reasons.get(candidates) ?? whyUntried) };
  });
  return { requests, leftOut };
};
