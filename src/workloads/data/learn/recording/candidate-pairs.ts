/** Ranks the pairs of recorded requests that may work on the same data. */

import { doesWorkOf } from '../../../../history/call-queries.ts';
import { grouped } from '../../../../model/grouped.ts';
import { isSafeMethod } from '../../service/clients/raw-request.ts';
import { canConflict } from '../requests/conflicts.ts';
import type { RecordedRequest } from './recording.ts';
import type { ReplayedGroup, Variant } from './replayer.ts';

/** A recorded request, and the variant whose work it should do. */
export interface Member {
  readonly request: RecordedRequest;
  readonly variant: Variant;
}

/** The request that the client has sent first is in front. */
export type Candidate = readonly [Member, Member];

export interface Candidates {
  /** The candidates for each pair, of which the first that works is raced. */
  readonly choices: readonly (readonly Candidate[])[];
  /** The pairs that share no table or key. */
  readonly unrelated: readonly (readonly Variant[])[];
}

const CREDENTIALS = /^(?:authorization|cookie|x-.*(?:user|key|auth).*)$/i;
/** How many pairs of requests are tried for two groups. */
const TRIES = 2;

/** A write is routine if this many routes make it although their method only reads. */
const ROUTES_OF_ROUTINE = 3;

const isSafe = ({ request }: Variant): boolean => isSafeMethod(request.message.head.method);

/** The shapes of the routine writes. */
export const routineWritesOf = (variants: readonly Variant[]): string[] => {
  const safe = variants.filter(isSafe);
  const routesWith = (shape: string): number =>
    new Set(
      safe.flatMap(({ request, writeShapes }) =>
        writeShapes.includes(shape) ? request.route : [],
      ),
    ).size;
  return [...new Set(safe.flatMap(({ writeShapes }) => writeShapes))].filter(
    (shape) => routesWith(shape) >= ROUTES_OF_ROUTINE,
  );
};

export const isPageView = (variant: Variant, routine: readonly string[]): boolean =>
  isSafe(variant) && variant.writeShapes.every((shape) => routine.includes(shape));

const credentialsOf = ({ message }: RecordedRequest): string =>
  message.head.fields.filter(([name]) => CREDENTIALS.test(name)).join();

/** Such requests may still differ in a header that matters, such as an idempotency key. */
export const lookAlike = (one: RecordedRequest, other: RecordedRequest): boolean =>
  one.route === other.route &&
  one.message.head.url === other.message.head.url &&
  one.message.body.equals(other.message.body) &&
  credentialsOf(one) === credentialsOf(other);

const lookDifferent = (one: RecordedRequest, other: RecordedRequest): boolean =>
  !lookAlike(one, other);

const differInHeaders = (one: RecordedRequest, other: RecordedRequest): boolean =>
  lookAlike(one, other) && one.message.head.fields.join() !== other.message.head.fields.join();

const countOfSharedIds = (one: RecordedRequest, other: RecordedRequest): number =>
  one.ids.intersection(other.ids).size;

/** The earlier requests that are the likeliest to have made this one fail. */
export const obstaclesOf = (
  refused: RecordedRequest,
  replayed: readonly ReplayedGroup[],
): RecordedRequest[] =>
  replayed
    .flatMap(({ requests }) => requests)
    .filter(({ from, message }) => from < refused.from && !isSafeMethod(message.head.method))
    .sort(
      (one, other) =>
        countOfSharedIds(other, refused) - countOfSharedIds(one, refused) || other.from - one.from,
    )
    .slice(0, TRIES);

/** Pairs that share more ids come first. Among equal pairs, the closest in time comes first. */
const closestOf = (
  first: ReplayedGroup,
  second: ReplayedGroup,
  count = TRIES,
  areWanted = lookDifferent,
): Candidate[] =>
  first.requests
    .flatMap((one) =>
      second.requests
        .filter((other) => first !== second || one.from < other.from)
        .filter((other) => areWanted(one, other))
        .map((other) => ({
          one,
          other,
          shared: countOfSharedIds(one, other),
          distance: Math.abs(one.from - other.from),
        })),
    )
    .sort((a, b) => b.shared - a.shared || a.distance - b.distance)
    .slice(0, count)
    .map(({ one, other }) => {
      const members = [
        { request: one, variant: first.variant },
        { request: other, variant: second.variant },
      ] as const;
      return one.from < other.from ? members : [members[1], members[0]];
    });

/**
 * If a repeat of a request does its work again, its race with itself stands for all that look like
 * it. Otherwise two of those may be different requests, which a replay has to show.
 */
const lookalikesOf = (one: ReplayedGroup, other: ReplayedGroup): Candidate[] => {
  const { first, second } = one.variant.profile;
  return doesWorkOf(first, second) ? [] : closestOf(one, other, TRIES, differInHeaders);
};

/**
 * A higher score means a likelier race. A shared table counts for more if few requests write it.
 */
const scoreOf = (one: Variant, other: Variant, variants: readonly Variant[]): number => {
  const weightOf = (writer: Variant, { profile: { access } }: Variant): number =>
    writer.profile.recorded.writes
      .filter((name) => access?.writes.includes(name) || access?.reads.includes(name))
      .reduce(
        (sum, name) =>
          sum + 1 / variants.filter(({ profile }) => profile.recorded.writes.includes(name)).length,
        0,
      );
  return weightOf(one, other) + weightOf(other, one);
};

/**
 * Lists the candidates for each two groups, the likeliest races first. A group is also paired with
 * itself, since its requests may come from two users. Refused requests of its route are candidates
 * too, because they may only have come too late.
 */
export const candidatesAmong = (
  replayed: readonly ReplayedGroup[],
  recorded: readonly RecordedRequest[],
): Candidates => {
  const variants = replayed.map(({ variant }) => variant);
  const routine = routineWritesOf(variants);
  const raced = new Set(replayed.flatMap(({ requests }) => requests));
  // One page view stands for all that make the same writes.
  const workKeyOf = ({ variant }: ReplayedGroup): string =>
    [isPageView(variant, routine) || variant.request.route, ...variant.writeShapes].join();
  const groups = [...grouped(replayed, workKeyOf).values()].map((alike) => {
    const { variant } = alike[0];
    return {
      variant,
      requests: alike
        .flatMap(({ requests }) => requests)
        .filter(({ route }) => route === variant.request.route),
    };
  });
  const pairs = groups.flatMap((one, index) =>
    groups.slice(index).map((other) => [one, other] as const),
  );
  const areRelated = ([one, other]: (typeof pairs)[number]): boolean =>
    canConflict(one.variant.profile, other.variant.profile);
  const refusedOf = ({ variant }: ReplayedGroup): ReplayedGroup => {
    const { status, redirect } = variant.profile.recorded;
    const isRefused = (request: RecordedRequest): boolean =>
      !raced.has(request) || request.status !== status || request.redirect !== redirect;
    return {
      variant,
      requests: recorded.filter(
        (request) => request.route === variant.request.route && isRefused(request),
      ),
    };
  };
  const choicesFor = (one: ReplayedGroup, other: ReplayedGroup): Candidate[][] =>
    one === other
      ? [closestOf(one, one), closestOf(one, refusedOf(one))]
      : [
          [
            ...closestOf(one, refusedOf(other), 1),
            ...closestOf(refusedOf(one), other, 1),
            ...closestOf(one, other),
          ],
        ];
  const choices = pairs
    .filter(areRelated)
    .flatMap(([one, other]) => {
      const score = scoreOf(one.variant, other.variant, variants);
      return [...choicesFor(one, other), lookalikesOf(one, other)].map((candidates) => ({
        candidates,
        promise: score,
      }));
    })
    .filter(({ candidates }) => candidates.length > 0)
    .sort((one, other) => other.promise - one.promise)
    .map(({ candidates }) => candidates);
  const unrelated = pairs
    .filter((pair) => !areRelated(pair))
    .map((pair) => pair.map(({ variant }) => variant));
  return { choices, unrelated };
};
