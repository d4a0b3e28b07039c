/**
 * The `mermaid` report: a sequence diagram of one violation, to paste into a bug report. GitHub and
 * GitLab draw it in a code block of the language `mermaid`. It shows the contenders, the servers
 * that granted the lock, and the faults.
 */
import { HistoryReader } from '../../history/read-history.ts';
import { decisiveOverlap } from '../../judge/verdict/decisive-overlap.ts';
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';
import { titleOf } from '../outcome/run-in-words.ts';
import type { Reported } from '../report.ts';
import { escapeText } from '../text/escape.ts';

const LEDGER = 'ledger';
/** A longer diagram is unreadable. */
const MAX_STEPS = 80;
/** Many events draw nothing, so more are kept than there are steps. */
const MAX_EVENTS = MAX_STEPS * 20;

/** Escapes characters that Mermaid interprets, and `#` itself. */
const escapeMermaid = (words: string): string =>
  escapeText(words).replace(
    /[^\p{L}\p{N} _.,'()/+%:-]/gu,
    (character) => `#${character.codePointAt(0)};`,
  );

/**
 * The finding to draw: the overlap of two holders that decided the verdict, or else the first
 * finding of a failed check that `counts` against the lock.
 */
const violationOf = ({ checks }: RunResult): Finding | undefined =>
  decisiveOverlap(checks) ??
  checks.flatMap(({ verdict, findings }) =>
    verdict === 'fail' ? findings.filter(({ counts }) => counts) : [],
  )[0];

/**
 * The lines of the history that the diagram covers. They include the consequences of an overlap
 * (`ofOverlap`), such as a lost update, which may come after its end.
 */
const lineRangeOf = (
  { checks }: RunResult,
  { contenders, lines }: Finding,
): readonly [first: number, last: number] => {
  const first = Math.min(...lines);
  const last = Math.max(...lines);
  const isConsequence = (finding: Finding): boolean =>
    finding.ofOverlap === true &&
    finding.contenders.every((name) => contenders.includes(name)) &&
    finding.lines.some((line) => line >= first && line <= last);
  return [
    first,
    Math.max(
      last,
      ...checks.flatMap(({ findings }) =>
        findings.filter(isConsequence).flatMap((finding) => finding.lines),
      ),
    ),
  ];
};

/**
 * Tracks what is still in effect after this event: the faults that are not healed, and each
 * contender's grant and `enter` until it leaves the critical section. The map has a fault under the
 * name of its step, a grant under `c1`, and an `enter` under `c1 inside`.
 */
const trackInEffect = (inEffect: Map<string, HistoryEvent>, event: HistoryEvent): void => {
  if (event.type === 'fault' && event.phase === 'inject') {
    inEffect.set(event.step, event);
  } else if (event.type === 'fault' && event.phase === 'healed') {
    inEffect.delete(event.step);
  } else if (event.type === 'ok' && event.f === 'acquire') {
    inEffect.set(event.writer, event);
  } else if (event.type === 'enter') {
    inEffect.set(`${event.writer} inside`, event);
  } else if (event.type === 'exit') {
    inEffect.delete(event.writer);
    inEffect.delete(`${event.writer} inside`);
  }
};

/**
 * The events of the diagram. It begins with the faults and holds that were in effect when the
 * violation began. Then come the faults, the milestones and the events of the violation's
 * contenders.
 */
const eventsOf = async (
  run: RunResult,
  violation: Finding,
  bytes: AsyncIterable<Uint8Array>,
): Promise<readonly HistoryEvent[]> => {
  const { contenders } = violation;
  const [first, last] = lineRangeOf(run, violation);
  const before = new Map<string, HistoryEvent>();
  const during: HistoryEvent[] = [];
  await new HistoryReader(bytes).read((event, line) => {
    const isRelevant =
      event.type === 'fault' || event.type === 'milestone' || contenders.includes(event.writer);
    if (!isRelevant || line > last) return;
    if (line < first) trackInEffect(before, event);
    else if (during.length < MAX_EVENTS) during.push(event);
  });
  return [...before.values(), ...during];
};

/** Turns events into Mermaid's text. */
class Diagram {
  /** The id of each name. The contenders come first. */
  readonly #participants = new Map<string, string>();
  readonly #inside = new Set<string>();
  readonly #steps: string[] = [];
  /** The moment from which the notes count their times. */
  readonly #zero: Nanos;
  readonly #contenderCount: number;
  #hasNotedOverlap = false;

  constructor(contenders: readonly string[], zero: Nanos) {
    this.#zero = zero;
    for (const contender of contenders) this.#ensureParticipant(contender);
    this.#contenderCount = this.#participants.size;
  }

  /**
   * Adds the participant if it is new, and returns its id. Ids are numbered, because names can
   * contain any character.
   */
  #ensureParticipant(name: string): string {
    return this.#participants.getOrInsert(name, `p${this.#participants.size + 1}`);
  }

  #addStep(line: string): void {
    if (this.#steps.length < MAX_STEPS) this.#steps.push(line);
  }

  #note(names: readonly string[], words: string, at: Nanos): void {
    const ids = names.map((name) => this.#ensureParticipant(name));
    const participants = ids.length === 1 ? ids[0] : `${ids[0]},${ids.at(-1)}`;
    this.#addStep(
      `Note over ${participants}: ${escapeMermaid(`${span(this.#zero, at)}: ${words}`)}`,
    );
  }

  draw(event: HistoryEvent): void {
    if (event.type === 'ok') {
      this.#drawSuccess(event);
    } else if (event.type === 'enter') {
      this.#drawEnter(event);
    } else if (event.type === 'exit') {
      this.#drawExit(event);
    } else if (event.type === 'gap') {
      this.#note(
        [event.writer],
        `${event.writer} goes on, held up for ${span(event.from, event.to)}`,
        event.to,
      );
    } else if (event.type === 'fault' && (event.phase === 'inject' || event.phase === 'healed')) {
      // Put the note over the servers that the fault affects, or else over whatever it acts on.
      this.#note(
        event.nodes.length > 0 ? event.nodes : event.targets,
        `${event.phase === 'healed' ? 'over: ' : ''}${event.detail}`,
        event.at,
      );
    } else if (event.type === 'milestone' && event.node !== undefined) {
      this.#note([event.node], event.what, event.at);
    }
  }

  /**
   * Draws a successful operation, whose kind is `f`. A server says yes to an acquire with
   * `granted`, and to an extension or release with `1`. Each yes becomes an arrow.
   */
  #drawSuccess({ writer, f, key, answers = [] }: EventOf<'ok'>): void {
    if (f === 'write') {
      this.#addStep(
        `${this.#ensureParticipant(writer)}->>${this.#ensureParticipant(LEDGER)}: ${escapeMermaid(`writes for ${key}`)}`,
      );
    }
    if (f === 'read') return;
    const words = { acquire: 'gets', extend: 'extends', release: 'releases', write: '' }[f];
    for (const { node, said } of answers) {
      if (said === 'granted' || said === '1') {
        this.#addStep(
          `${this.#ensureParticipant(writer)}->>${this.#ensureParticipant(node)}: ${escapeMermaid(`${words} ${key}`)}`,
        );
      }
    }
  }

  #drawEnter({ writer, key, at }: EventOf<'enter'>): void {
    if (this.#inside.has(writer)) return;
    this.#addStep(`activate ${this.#ensureParticipant(writer)}`);
    this.#inside.add(writer);
    this.#note([writer], `${writer} is inside ${key}`, at);
    if (this.#inside.size < 2 || this.#hasNotedOverlap) return;
    this.#hasNotedOverlap = true;
    this.#note([...this.#inside], 'BOTH ARE INSIDE', at);
  }

  #drawExit({ writer, at }: EventOf<'exit'>): void {
    if (!this.#inside.delete(writer)) return;
    this.#note([writer], `${writer} leaves`, at);
    this.#addStep(`deactivate ${this.#ensureParticipant(writer)}`);
  }

  /** Participants in order: contenders, nodes, and the ledger last. */
  toString(): string {
    const contenders = [...this.#participants].slice(0, this.#contenderCount);
    const nodes = [...this.#participants].slice(this.#contenderCount);
    const ledgerLast = ([name]: readonly [string, string]): number => Number(name === LEDGER);
    const sorted = nodes.toSorted(
      (first, second) =>
        ledgerLast(first) - ledgerLast(second) ||
        first[0].localeCompare(second[0], 'en', { numeric: true }),
    );
    const participants = [...contenders, ...sorted].map(
      ([name, id]) => `participant ${id} as ${escapeMermaid(name)}`,
    );
    return ['sequenceDiagram', ...participants, ...this.#steps].join('\n  ');
  }
}

/** Draws the first run with a violation. Without one, the diagram says so. */
export const renderMermaid = async ({ runs, historyOf }: Reported): Promise<string> => {
  for (const run of runs) {
    const violation = violationOf(run);
    if (!violation || violation.lines.length === 0) continue;
    const events = await eventsOf(run, violation, historyOf(run));
    const diagram = new Diagram(violation.contenders, events[0]?.at ?? 0);
    for (const event of events) diagram.draw(event);
    return `%% ${escapeMermaid(titleOf(run))}\n%% ${escapeMermaid(violation.text)}\n${diagram}\n`;
  }
  return 'sequenceDiagram\n  participant p1 as redlock-chaos\n  Note over p1: no violation was seen\n';
};
