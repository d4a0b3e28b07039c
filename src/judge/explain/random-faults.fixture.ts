/**
 * Generates a random history from a seed, for property tests of the explanations. It takes a random
 * history of contenders, and mixes in faults, promotions of replicas and readings of the key, in
 * any order. The result need not be realistic: whatever happens, every sentence of an explanation
 * must be backed by an event.
 */

import { randomHistory } from '../../history/random-history.fixture.ts';
import type { Body, HistoryEvent } from '../../model/event.ts';
import { incarnationOf } from '../../model/incarnation.ts';
import { drawOne, randomFrom } from '../../model/random.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import { arrangementOf } from '../../model/topology.ts';

const NODES = ['redis-1', 'redis-2', 'redis-3'];
const FAULTS = ['kill', 'kill', 'pause', 'step-clock', 'cut-replication', 'isolate-primary'];
const PHASES = ['inject', 'proved', 'heal', 'healed'] as const;

/** A fault that has begun, with the phases that it has yet to go through. */
interface ActiveFault {
  readonly step: string;
  readonly fault: string;
  readonly nodes: readonly string[];
  readonly phases: HistoryPhase[];
}

/** A reading of the key in which each node has the token, or no key, with equal chance. */
const randomReading = (random: () => number, token: string, at: number): Body => {
  const values = NODES.map((node) => [node, random() < 0.5 ? null : { value: token, pttl: 1_000 }]);
  return {
    type: 'observed',
    on: 'test',
    key: 'lock:orders',
    from: at,
    nodes: Object.fromEntries(values),
  };
};

export const randomFaults = (seed: number, topology: Begin['topology']): HistoryEvent[] => {
  const random = randomFrom('faults', seed);
  const events: HistoryEvent[] = [];
  // Each writer numbers its lines without a hole, so the added lines require new numbers.
  const seqs = new Map<string, number>();
  const add = (event: HistoryEvent): void => {
    const seq = (seqs.get(incarnationOf(event)) ?? 0) + 1;
    seqs.set(incarnationOf(event), seq);
    events.push({ ...event, seq });
  };
  const addExtra = (writer: string, at: number, body: Body): void =>
    add({ writer, incarnation: 1, seq: 0, at, ...body });
  const activeFaults: ActiveFault[] = [];
  const maybeAdvanceFaults = (at: number): void => {
    if (random() < 0.05) {
      activeFaults.push({
        step: `step ${events.length}`,
        fault: drawOne(random, FAULTS),
        nodes: [drawOne(random, NODES)],
        phases: [...PHASES],
      });
    }
    if (activeFaults.length === 0 || random() >= 0.2) return;
    const fault = drawOne(random, activeFaults);
    const phase = fault.phases.shift();
    if (phase) {
      addExtra('nemesis', at, {
        type: 'fault',
        ...fault,
        phase,
        targets: fault.nodes,
        detail: 'must not be parsed',
      });
    }
    if (fault.phases.length === 0) activeFaults.splice(activeFaults.indexOf(fault), 1);
  };
  const maybePromote = (at: number): void => {
    if (random() >= 0.05) return;
    addExtra('nemesis', at, {
      type: 'milestone',
      step: 'promotion',
      what: 'promoted',
      node: drawOne(random, NODES),
      detail: '',
    });
  };
  let token = '';
  for (const event of randomHistory(seed, { early: 0.3, deaths: false }).events) {
    const { at } = event;
    if (event.type === 'end') continue;
    add(
      onOneNode(
        event.type === 'begin'
          ? { ...event, topology, deciding: arrangementOf(topology) ?? event.deciding }
          : event,
        topology,
      ),
    );
    if (event.type === 'ok' && event.token) token = event.token;
    maybeAdvanceFaults(at);
    maybePromote(at);
    if (random() < 0.1) addExtra('conductor', at, randomReading(random, token, at));
  }
  addExtra('conductor', events.at(-1)?.at ?? 0, {
    type: 'end',
    counts: { ...Object.fromEntries(seqs), 'conductor#1': (seqs.get('conductor#1') ?? 0) + 1 },
  });
  return events;
};

type HistoryPhase = (typeof PHASES)[number];

/** With Sentinel, only one server answers. */
const onOneNode = (event: HistoryEvent, topology: Begin['topology']): HistoryEvent =>
  topology === 'sentinel' && 'answers' in event && event.answers
    ? { ...event, answers: event.answers.slice(0, 1) }
    : event;
