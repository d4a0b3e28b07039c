/** Builds the history of a failover from `old` to `new`, line by line, with times in seconds. */

import { Readable } from 'node:stream';
import { classifyCommand } from '../../history/queries/classify-command.ts';
import { HISTORY_VERSION } from '../../model/event.ts';
import { holds } from '../../model/expectation.ts';
import type { FaultKind } from '../../model/fault-kinds.ts';
import { patternOfKey } from '../../model/key-pattern.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import type { ChangeLine, ClientClue } from '../../model/stored/conversation.ts';
import type { QueryTraits } from '../../model/stored/query-traits.ts';
import type { RollCallLine } from '../../model/stored/recovery-lines.ts';
import { arrangementOf } from '../../model/topology.ts';
import { checkHistory } from '../check-history.ts';

interface Command {
  readonly shape?: string;
  /** `null` leaves the command without a reply. */
  readonly reply?: string | null;
  readonly listens?: true;
  /** Each client of an instance has its own connection. */
  readonly client?: string;
  readonly clue?: ClientClue;
  readonly topic?: 'heartbeat';
  readonly traits?: QueryTraits;
  readonly key?: string;
  /** The session that its reply renews. */
  readonly session?: string;
  /** What the server reports about its `key`. */
  readonly change?: Pick<ChangeLine, 'what' | 'ttl'>;
  /** It is a WAIT for one replica, and so many have answered. */
  readonly replicas?: number;
}

export const SERVICE: Partial<Begin> = { data: { trials: true } };
export const WORKER: Partial<Begin> = { witness: 'work', application: { interval: 500 } };
export const BOTH = ['c1', 'c2'];

export class FailoverHistory {
  seconds = 0;
  readonly #lines: object[] = [];
  readonly #counts = new Map<string, number>();
  readonly #connections = new Map<string, number>();

  readonly #families: string[] = [];

  constructor(subject: Partial<Begin>, calm: Partial<RollCallLine> = {}) {
    const expectation = holds('each instance works again');
    this.write('conductor', {
      ...{
        type: 'begin',
        version: HISTORY_VERSION,
        scenario: 'recovery-killed',
        failover: 'killed',
      },
      ...{ lock: 'node app.js', topology: 'managed', infra: 'local', seed: '1', keys: [] },
      ...{ contenders: BOTH, nodes: ['old', 'new', 'other'], work: true, thresholds: [] },
      ...{ expectation, reference: { lock: 'single', expectation }, origin: '0', startedAt: '' },
      coverage: { faultsMeetLiveLock: false },
      deciding: arrangementOf(subject.topology ?? 'managed'),
      ...subject,
    });
    this.step('calm', BOTH, calm);
  }

  get #now(): number {
    return Math.round(this.seconds * 1e9);
  }

  #next(counter: string): number {
    this.#counts.set(counter, (this.#counts.get(counter) ?? 0) + 1);
    return this.#counts.get(counter) ?? 0;
  }

  write(writer: string, body: object): void {
    this.seconds += 0.001;
    const seq = this.#next(`${writer}#1`);
    this.#lines.push({ writer, incarnation: 1, seq, at: this.#now, ...body });
  }

  step(step: RollCallLine['step'], instances = BOTH, fields: Partial<RollCallLine> = {}): void {
    const flags = step === 'begin' && { afterFailover: true };
    this.write('nemesis', { type: 'roll-call', step, instances, ...flags, ...fields });
  }

  /** Lets each instance act twice a second for this long. */
  during(seconds: number, act: (instance: string) => void, instances = BOTH): void {
    for (const end = this.seconds + seconds; this.seconds < end; this.seconds += 0.5) {
      for (const instance of instances) act(instance);
    }
  }

  command(
    by: string,
    node: string,
    {
      shape = 'INCR',
      reply = 'OK',
      listens,
      traits,
      client,
      clue,
      topic,
      key,
      session,
      change,
      replicas,
    }: Command = {},
  ): void {
    const name = [by, node, client].join(' ');
    const isNew = !this.#connections.has(name);
    if (isNew) this.#connections.set(name, this.#next('connection'));
    const where = { by, node, connection: this.#connections.get(name) };
    const id = this.#next('command');
    if (isNew) this.write('tap', { type: 'connection', ...where, state: 'open' });
    this.write('tap', {
      type: 'request',
      ...where,
      id,
      topic: topic ?? 'other',
      text: shape,
      shape,
      listens,
      traits,
      client: clue,
      ...(replicas !== undefined && { replicas: 1 }),
      ...(key !== undefined && {
        keys: [key],
        families: [this.#familyOf(key)],
        traits: classifyCommand(shape),
      }),
    });
    if (change) this.write('tap', { type: 'change', node, key, by, request: id, ...change });
    if (reply === null) return;
    const kind = { OK: {}, nil: { refused: true } }[reply] ?? { error: true };
    const renewed = session && { session: { id: session, timeout: 10_000 } };
    this.write('tap', {
      type: 'reply',
      ...where,
      request: id,
      text: reply,
      replicas,
      ...kind,
      ...renewed,
    });
  }

  /** From now on, each of these sessions has one key of this family, and there is no other. */
  ephemeralKeys(family: string, sessions: readonly string[]): void {
    const keys = sessions.map((session) => ({ family, session, since: this.#now }));
    this.write('nemesis', { type: 'ephemeral', keys });
  }

  close(by: string, node: string, client: string): void {
    const connection = this.#connections.get([by, node, client].join(' '));
    this.write('tap', { type: 'connection', by, node, connection, state: 'closed' });
  }

  #familyOf(key: string): number {
    const { text } = patternOfKey(key);
    return this.#families.indexOf(text) + 1 || this.#families.push(text);
  }

  /** The status 0 stands for a request that the test has given up. */
  request(instance: string, status: number, handle = (): void => {}): void {
    const from = this.#now;
    handle();
    const outcome = { 2: 'accepted', 4: 'refused' }[Math.floor(status / 100)] ?? 'unknown';
    const number = this.#next(`load of ${instance}`);
    const reply = status === 0 ? 'no reply' : `${status}`;
    const line = { instance, number, request: 'POST /orders', from, outcome, reply };
    this.write('conductor', { type: 'load', ...line });
  }

  hold(instance: string, name?: string): void {
    const op = this.#next('hold');
    for (const type of ['enter', 'exit'])
      this.write(`${instance}/1`, { type, op, key: name ?? `job-${op}` });
  }

  /** The two instances, which may be the same, work on one key at once for a second. */
  overlap(first: string, second: string): void {
    const holds = [`${first}/1`, `${second}/2`].map((writer) => ({
      writer,
      op: this.#next('hold'),
    }));
    for (const type of ['enter', 'exit']) {
      for (const { writer, op } of holds) this.write(writer, { type, op, key: 'report' });
      this.seconds += 1;
    }
  }

  #inject(fault: FaultKind): void {
    const line = { type: 'fault', step: 'fault', fault, targets: ['old'], nodes: ['old'] };
    for (const phase of ['inject', 'proved'])
      this.write('nemesis', { ...line, phase, detail: fault });
    const closes = fault === 'kill' || fault === 'close-connections';
    for (const [name, connection] of closes ? this.#connections : []) {
      const [by, node] = name.split(' ');
      if (node === 'old')
        this.write('tap', { type: 'connection', by, node, connection, state: 'closed' });
    }
  }

  /** Like `failOver`, but `old` stays the only server. */
  interrupt(fault: 'close-connections' | 'silence-connections'): void {
    this.#inject(fault);
    this.step('begin');
  }

  /** Ends with the start of the roll call. Only a kill closes the old connections. */
  failOver(fault: 'kill' | 'pause' | 'planned-failover'): void {
    this.#inject(fault);
    const promotion = { step: 'promotion', what: 'promoted', node: 'new', replaces: 'old' };
    this.write('nemesis', { type: 'milestone', ...promotion, detail: '' });
    this.step('begin');
  }

  restart(instance: string): void {
    this.write('conductor', { type: 'kill', contender: instance, of: 1, reason: 'the roll call' });
    this.step('fresh', [instance]);
  }

  judge({ isCutShort = false } = {}) {
    if (!isCutShort) {
      this.step('end', []);
      const counts = Object.fromEntries([...this.#counts].filter(([name]) => name.includes('#')));
      const ownCount = (counts['conductor#1'] ?? 0) + 1;
      this.write('conductor', { type: 'end', counts: { ...counts, 'conductor#1': ownCount } });
    }
    const text = this.#lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    return checkHistory(Readable.from([Buffer.from(text)]));
  }
}
