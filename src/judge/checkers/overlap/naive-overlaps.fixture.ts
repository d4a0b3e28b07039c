/**
 * A second implementation of the rules that find and classify overlaps. A property test compares
 * the real checker with it on random histories. It is slow and simple: each question searches all
 * lines again. It shares no code with the checker, so that it does not share its mistakes.
 *
 * A grant is represented by the `ok` line of its acquire.
 */
import type { EventOf, HistoryEvent, Outcome } from '../../../model/event.ts';
import type { OverlapClass } from '../../../model/failures.ts';
import { type Millis, millisToNanos, type Nanos } from '../../../model/time.ts';

export interface NaiveOverlap {
  readonly kind: OverlapClass | 'indeterminate';
  /** Lines of the two `enter`, from 1. */
  readonly lines: readonly [number, number];
}

type Numbered<T extends HistoryEvent['type']> = EventOf<T> & { readonly line: number };

interface NaiveHold {
  readonly enter: Numbered<'enter'>;
  /** The last line that proves the contender inside. */
  readonly certain: number;
  /** From this line on it was certainly not inside. */
  readonly endLine: number;
  readonly ok: Numbered<'ok'> | undefined;
}

/** A shorter pause may be an artefact of the ticks of the monitor that records pauses. */
const SHORTEST_REAL_PAUSE: Nanos = millisToNanos(25);

export const naiveOverlaps = (events: readonly HistoryEvent[]): NaiveOverlap[] => {
  const [begin] = events;
  const ttl: Millis | undefined = begin?.type === 'begin' ? begin.ttl : undefined;
  const lines = new Map<string, Numbered<HistoryEvent['type']>[]>();
  for (const [index, event] of events.entries()) {
    lines.set(event.type, [...(lines.get(event.type) ?? []), { ...event, line: index + 1 }]);
  }
  const all = <T extends HistoryEvent['type']>(
    type: T,
    fits: (event: Numbered<T>) => boolean = () => true,
  ): Numbered<T>[] => (lines.get(type) as Numbered<T>[] | undefined)?.filter(fits) ?? [];
  const hasWriterOf =
    (one: HistoryEvent) =>
    (other: HistoryEvent): boolean =>
      one.writer === other.writer && one.incarnation === other.incarnation;
  const endsWriterOf =
    (one: HistoryEvent) =>
    (event: EventOf<'kill' | 'death'>): boolean =>
      event.contender === one.writer && event.of === one.incarnation;

  const holdOf = (enter: Numbered<'enter'>): NaiveHold => {
    const sameOp = (event: EventOf<'ok'>): boolean =>
      hasWriterOf(enter)(event) && event.op === enter.op;
    const sameKey = (event: Numbered<'enter' | 'exit'>): boolean =>
      hasWriterOf(enter)(event) && event.key === enter.key && event.line > enter.line;
    const nextEnterLine = all('enter', sameKey)[0]?.line ?? Infinity;
    const exit = all('exit', sameKey).find(({ line }) => line < nextEnterLine)?.line;
    const lastOwnLine = events.findLastIndex(hasWriterOf(enter)) + 1;
    const kill = all('kill', endsWriterOf(enter))[0]?.line ?? 0;
    const death = all('death', endsWriterOf(enter))[0]?.line ?? events.length;
    return {
      enter,
      certain: exit ?? Math.max(lastOwnLine, kill),
      endLine: exit ?? death,
      ok: all('ok', sameOp)[0],
    };
  };

  const invoked = (outcome: Outcome): Numbered<'invoke'> | undefined =>
    all('invoke', (event) => hasWriterOf(outcome)(event) && event.op === outcome.op)[0];
  const startOf = (ok: EventOf<'ok'>): Nanos => ok.start ?? invoked(ok)?.at ?? ok.at;
  const leaseEnd = (ok: EventOf<'ok'>): Nanos =>
    Math.min(startOf(ok) + millisToNanos(ttl ?? Infinity), ok.until ?? Infinity);

  const outcome = (sent: Numbered<'invoke'>): Numbered<'ok' | 'fail' | 'info'> | undefined =>
    (['ok', 'fail', 'info'] as const).flatMap((type) =>
      all(type, (event) => hasWriterOf(sent)(event) && event.op === sent.op),
    )[0];
  /** The extensions of this grant, with their answers and possible lease ends. */
  const extensions = (ok: Numbered<'ok'>) => {
    const next = all(
      'ok',
      (event) =>
        hasWriterOf(ok)(event) &&
        event.f === 'acquire' &&
        event.key === ok.key &&
        event.line > ok.line,
    )[0];
    return all(
      'invoke',
      (event) => hasWriterOf(ok)(event) && event.f === 'extend' && event.key === ok.key,
    )
      .filter(({ line }) => line > ok.line && line < (next?.line ?? Infinity))
      .map((sent) => {
        const answer = outcome(sent);
        return {
          sent,
          answer,
          end: Math.min(
            sent.at + millisToNanos(ttl ?? Infinity),
            (answer?.type === 'ok' && answer.until) || Infinity,
          ),
        };
      });
  };
  const nodesNeeded =
    begin?.type === 'begin' && begin.topology === 'independent'
      ? Math.floor(begin.nodes.length / 2) + 1
      : 1;
  const nodesSaying = (wanted: string, answers: Numbered<'ok'>['answers'] = []): string[] =>
    answers.filter(({ said }) => said === wanted).map(({ node }) => node);
  /**
   * Whether an unconfirmed extension may have reached enough nodes. A node that granted the other
   * lock did not have it.
   */
  const mayHaveApplied = (
    ok: Numbered<'ok'>,
    other: Numbered<'ok'>,
    answer: Numbered<'ok' | 'fail' | 'info'> | undefined,
  ): boolean => {
    const nodes = nodesSaying('granted', ok.answers);
    if (nodes.length === 0) return true;
    const allNodes = [...new Set([...nodes, ...(answer?.answers ?? []).map(({ node }) => node)])];
    const silent = allNodes.filter(
      (node) =>
        !answer?.answers?.some(
          (one) => one.node === node && !['timeout', 'error'].includes(one.said),
        ),
    );
    const mayHaveIt = silent.filter(
      (node) => !nodesSaying('granted', other.answers).includes(node),
    );
    return nodesSaying('1', answer?.answers).length + mayHaveIt.length >= nodesNeeded;
  };
  /**
   * The lease end with the extensions sent by `moment`: the confirmed ones, and with
   * `withUnconfirmed` also those that may have been applied.
   */
  const extendedEnd = (
    ok: Numbered<'ok'>,
    end: Nanos,
    other: Numbered<'ok'>,
    moment: Nanos,
    withUnconfirmed: boolean,
  ): Nanos =>
    Math.max(
      end,
      ...extensions(ok)
        .filter(({ sent, answer }) => sent.at <= moment && answer?.type !== 'fail')
        .filter(
          ({ answer }) =>
            answer?.type === 'ok' || (withUnconfirmed && mayHaveApplied(ok, other, answer)),
        )
        .map((extension) => extension.end),
    );
  /** When a holder's release was sent, or when it was confirmed. */
  const releasedAt = (ok: Numbered<'ok'>, whenSent: boolean): Nanos => {
    const next = all(
      'ok',
      (event) =>
        hasWriterOf(ok)(event) &&
        event.f === 'acquire' &&
        event.key === ok.key &&
        event.line > ok.line,
    )[0];
    const releases = all(
      'invoke',
      (event) => hasWriterOf(ok)(event) && event.f === 'release' && event.key === ok.key,
    ).filter(({ line }) => line > ok.line && line < (next?.line ?? Infinity));
    return Math.min(
      ...releases.map((release) => {
        if (whenSent) return release.at;
        const answer = outcome(release);
        return answer?.type === 'ok' ? answer.at : Infinity;
      }),
    );
  };

  /**
   * Until when a node certainly kept the key: the end of the last extension that was confirmed
   * there by this line.
   */
  const certainEnd = (ok: Numbered<'ok'>, node: string, line: number): Nanos =>
    extensions(ok).findLast(({ answer }) => {
      if (!answer || answer.type === 'fail' || answer.line > line) return false;
      return answer.answers?.length
        ? nodesSaying('1', answer.answers).includes(node)
        : answer.type === 'ok';
    })?.end ?? leaseEnd(ok);

  /**
   * When the lock decided to grant, and when that lease ended. A pause of the process makes both
   * uncertain, and `early` then chooses the earliest times.
   */
  const decided = (
    ok: Numbered<'ok'>,
    early: boolean,
  ): { readonly at: Nanos; readonly end: Nanos } => {
    const invokedAt = invoked(ok)?.at ?? ok.at;
    const replies = (ok.answers ?? []).map(({ at }) => at);
    const [first, last] =
      replies.length > 0 ? [Math.min(...replies), Math.max(...replies)] : [ok.at, invokedAt];
    const stoodStill = (from: Nanos, to: Nanos): boolean =>
      all('gap', hasWriterOf(ok)).some(
        (gap) => Math.min(gap.to, to) - Math.max(gap.from, from) > SHORTEST_REAL_PAUSE,
      );
    const stopped =
      stoodStill(last, ok.at) || (ok.start === undefined && stoodStill(invokedAt, first));
    if (!early || !stopped) return { at: ok.at, end: leaseEnd(ok) };
    const began = ok.start ?? first;
    return {
      at: last,
      end: Math.min(began + millisToNanos(ttl ?? Infinity), ok.until ?? Infinity),
    };
  };

  /**
   * Somebody else's release or extension took effect on a node that this grant held, before both
   * holders were inside.
   */
  const wasRobbed = (ok: Numbered<'ok'>, before: Nanos): boolean =>
    [...all('ok'), ...all('fail'), ...all('info')].some((by) => {
      const sent = invoked(by);
      if (
        hasWriterOf(ok)(by) ||
        !sent ||
        by.key !== ok.key ||
        (by.f !== 'release' && by.f !== 'extend')
      ) {
        return false;
      }
      return (by.answers ?? []).some(
        ({ node, said, at }) =>
          said === '1' && at < before && holdsAllAlong(ok, node, sent.at, { at, line: by.line }),
      );
    });

  /** Whether a node certainly had this grant's key from one moment to another. */
  const holdsAllAlong = (
    ok: Numbered<'ok'>,
    node: string,
    from: Nanos,
    to: { readonly at: Nanos; readonly line: number },
  ): boolean => {
    const grantOfNode = ok.answers?.find(
      (answer) => answer.node === node && answer.said === 'granted',
    );
    const saidAt = (one: Numbered<'ok' | 'fail' | 'info'>): Nanos =>
      one.answers?.find((answer) => answer.node === node && answer.said === 'granted')?.at ?? -1;
    const owner = [...all('ok'), ...all('fail'), ...all('info')]
      .filter(
        (event) =>
          event.f === 'acquire' &&
          event.key === ok.key &&
          event.line < to.line &&
          saidAt(event) >= 0,
      )
      .sort((one, other) => saidAt(one) - saidAt(other) || one.line - other.line)
      .at(-1);
    const released = all(
      'invoke',
      (event) => hasWriterOf(ok)(event) && event.f === 'release' && event.line > ok.line,
    )[0];
    return (
      grantOfNode !== undefined &&
      owner?.line === ok.line &&
      grantOfNode.at < from &&
      certainEnd(ok, node, to.line) > to.at &&
      (released?.at ?? Infinity) > to.at
    );
  };

  const classOf = (one: NaiveHold, other: NaiveHold): OverlapClass => {
    const [earlier, later] = [one.ok, other.ok].sort(
      (first, second) => (first?.line ?? 0) - (second?.line ?? 0),
    );
    if (!earlier || !later) return ttl === undefined ? 'split-brain' : 'undetermined';
    const secondIn = Math.max(one.enter.at, other.enter.at);
    // Try all four combinations: the grants as early or as late as possible, and the earlier lease
    // as short or as long as possible. The class is known only if they agree.
    const combinations = [true, false].flatMap((isEarly) =>
      [false, true].map((isLongestLease) => ({ isEarly, isLongestLease })),
    );
    const classes = combinations.map(({ isEarly, isLongestLease }): OverlapClass => {
      const first = decided(earlier, isEarly);
      const second = decided(later, isEarly);
      if (first.end <= first.at || second.end <= second.at) return 'expired-grant';
      if (
        Math.min(
          extendedEnd(earlier, first.end, later, second.at, isLongestLease),
          releasedAt(earlier, !isLongestLease),
        ) <= second.at
      ) {
        return 'overrun';
      }
      return [earlier, later].some((ok) => wasRobbed(ok, secondIn)) ? 'chained' : 'split-brain';
    });
    const [firstClass = 'undetermined'] = classes;
    return new Set(classes).size === 1 ? firstClass : 'undetermined';
  };

  const holds = all('enter').map(holdOf);
  return holds.flatMap((one, index) =>
    holds.slice(index + 1).flatMap((other): NaiveOverlap[] => {
      if (one.enter.key !== other.enter.key || other.enter.line > one.endLine) return [];
      const kind = other.enter.line < one.certain ? classOf(one, other) : 'indeterminate';
      return [{ kind, lines: [one.enter.line, other.enter.line] }];
    }),
  );
};
