/**
 * The `perfetto` report: a trace in Chrome's Trace Event Format, to open at
 * https://ui.perfetto.dev. It converts the history of each run into one track for each process,
 * with spans for lock operations, time in the critical section, and faults. One more track marks
 * the overlaps.
 */
import { streamEvents } from '../../history/stream-events.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { processOf } from '../../model/incarnation.ts';
import type { Nanos } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import { titleOf } from '../outcome/run-in-words.ts';
import type { Reported } from '../report.ts';

/**
 * `ph` is the format's event type: `b` and `e` begin and end a span (spans may overlap), `i` is an
 * instant, and `M` names a track.
 */
interface TraceEvent {
  readonly ph: 'b' | 'e' | 'i' | 'M';
  readonly name: string;
  readonly at?: Nanos;
  readonly id?: string;
  readonly args?: object;
}

const OVERLAP_TRACK = 'overlaps';

/** Converts the events of one run, line by line. Only open spans are kept in memory. */
class Trace {
  /** Empty unless there are several runs. */
  readonly #trackPrefix: string;
  /** The id of each track by its name. All runs share this map. */
  readonly #tracks: Map<string, number>;
  /** The spans that have begun and not ended, by id. */
  readonly #open = new Map<string, readonly [track: string, name: string]>();
  #text = '';

  constructor(title: string, tracks: Map<string, number>) {
    this.#trackPrefix = title;
    this.#tracks = tracks;
  }

  /** Returns the JSON text that was produced since the last call. */
  take(): string {
    const text = this.#text;
    this.#text = '';
    return text;
  }

  addOverlaps({ checks }: RunResult): void {
    const findings = checks.flatMap((check) =>
      check.name === 'mutual-exclusion' ? check.findings : [],
    );
    for (const [index, { class: name = 'overlap', from, to, ...args }] of findings.entries()) {
      if (from === undefined || to === undefined) continue;
      this.#begin(OVERLAP_TRACK, `overlap ${index}`, name, from, args);
      this.#end(`overlap ${index}`, to);
    }
  }

  add(event: HistoryEvent, line: number): void {
    // Perfetto shows `args` as the details of a span. The writer's own count of lines, `seq`, is
    // left out.
    const { writer, incarnation, seq: _, at, type, ...rest } = event;
    const args = { line, ...rest };
    // A killed process is restarted under the same name, as a new incarnation.
    const idPrefix = `${writer}#${incarnation}`;
    // An operation begins with `invoke`, and ends with `ok`, `fail` or `info` (outcome unknown).
    // `op` is its number, and `f` its kind, such as `acquire`.
    if (event.type === 'invoke') {
      this.#begin(writer, `${idPrefix} ${event.op}`, `${event.f} ${event.key}`, at, args);
    } else if (event.type === 'ok' || event.type === 'fail' || event.type === 'info') {
      this.#end(`${idPrefix} ${event.op}`, at, { ...args, came: type });
    } else if (event.type === 'enter') {
      this.#begin(
        writer,
        `${idPrefix} inside ${event.op} ${event.key}`,
        `inside ${event.key}`,
        at,
        args,
      );
    } else if (event.type === 'exit') {
      this.#end(`${idPrefix} inside ${event.op} ${event.key}`, at, args);
    } else if (event.type === 'gap') {
      this.#begin(writer, `${idPrefix} gap`, 'held up', event.from, args);
      this.#end(`${idPrefix} gap`, event.to);
    } else if (event.type === 'fault') {
      this.#addFault(event, args);
    } else if (event.type === 'milestone' || event.type === 'kill') {
      this.#addInstant(writer, event.type === 'kill' ? args : event, at);
    } else if (event.type === 'death') {
      const { contender, of: deadIncarnation } = event;
      this.#endSpansOfDead(contender, deadIncarnation, at);
    }
  }

  /** A fault is one span, from its injection until it is undone. `step` identifies it. */
  #addFault(
    { phase, step, detail, writer, at }: Extract<HistoryEvent, { type: 'fault' }>,
    args: object,
  ): void {
    if (phase === 'inject') this.#begin(writer, `fault ${step}`, detail, at, args);
    if (phase === 'healed') this.#end(`fault ${step}`, at, args);
  }

  /** Marks a kill, or a milestone such as a promotion. Only a milestone has `what` and `detail`. */
  #addInstant(track: string, args: object, at: Nanos): void {
    const { what = 'kill', detail = '' } = args as { what?: string; detail?: string };
    this.#write(track, { ph: 'i', name: `${what} ${detail}`.trim(), at, args });
  }

  #endSpansOfDead(contender: string, incarnation: number, at: Nanos): void {
    const idPrefix = `${contender}#${incarnation} `;
    for (const id of [...this.#open.keys()]) {
      if (id.startsWith(idPrefix)) this.#end(id, at, { died: true });
    }
  }

  #begin(track: string, id: string, name: string, at: Nanos, args: object): void {
    this.#open.set(id, [track, name]);
    this.#write(track, { ph: 'b', name, at, id, args });
  }

  #end(id: string, at: Nanos, args: object = {}): void {
    const [track, name] = this.#open.get(id) ?? [];
    if (track === undefined || name === undefined) return;
    this.#open.delete(id);
    this.#write(track, { ph: 'e', name, at, id, args });
  }

  #write(writer: string, { at = 0, id, ...event }: TraceEvent): void {
    // The threads and jobs of a process, such as `c1/2`, share the track of `c1`.
    const track = `${this.#trackPrefix}${processOf(writer)}`;
    let pid = this.#tracks.get(track);
    if (pid === undefined) {
      pid = this.#tracks.size + 1;
      this.#tracks.set(track, pid);
      this.#write(writer, { ph: 'M', name: 'process_name', args: { name: track } });
    }
    // A span needs an id that is unique in the whole trace. `s: 'g'` draws an instant across all
    // tracks.
    const scopeOrId = id === undefined ? { s: 'g' } : { id: `${pid} ${id}` };
    // `ts` is in microseconds.
    this.#text += `,\n${JSON.stringify({ ...event, cat: 'lock', pid, tid: 0, ts: at / 1_000, ...scopeOrId })}`;
  }
}

export async function* renderPerfetto({
  version,
  runs,
  historyOf,
}: Reported): AsyncGenerator<string> {
  // The first event is empty, so that every other one can begin with a comma.
  yield `{"displayTimeUnit":"ms","otherData":{"redlock-chaos":${JSON.stringify(version)}},"traceEvents":[\n{"ph":"M","name":"trace","pid":0,"args":{}}`;
  const tracks = new Map<string, number>();
  for (const [index, run] of runs.entries()) {
    const trace = new Trace(runs.length === 1 ? '' : `${index + 1}. ${titleOf(run)}: `, tracks);
    trace.addOverlaps(run);
    for await (const batch of streamEvents(historyOf(run))) {
      for (const [event, line] of batch) trace.add(event, line);
      yield trace.take();
    }
  }
  yield '\n]}\n';
}
