/** Describes one failover of the group `recovery`, with its steps on each kind of servers. */

import { FAILOVERS_BY_TOPOLOGY } from '../../faults/server-failures/catalogue.ts';
import type { Failovers } from '../../faults/server-failures/failover.ts';
import {
  interruptionsOf,
  longOutageOf,
  USUAL_OUTAGE,
} from '../../faults/server-failures/interruptions.ts';
import type { FailoverId } from '../../model/failovers.ts';
import { isInterruption } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { FAILOVERS_OF_ONE_SERVER } from '../../model/name-tree.ts';
import { asSentence, list } from '../../model/phrases.ts';
import { topologyInWords } from '../../model/topology.ts';
import { stepInWords } from '../../report/scenarios/step-in-words.ts';

const FAILOVERS_BY_SERVERS: readonly (readonly [servers: string, failovers: Failovers])[] = [
  ...Object.entries(FAILOVERS_BY_TOPOLOGY).map(
    ([topology, failovers]) => [topologyInWords(topology), failovers] as const,
  ),
  [
    'any server',
    {
      ...interruptionsOf({ hasSessions: false }),
      'long-outage': longOutageOf({ hasSessions: false }, USUAL_OUTAGE),
    },
  ],
];

/** Servers with the same steps share a paragraph. */
const stepsOf = (id: FailoverId): string[] => {
  const texts = FAILOVERS_BY_SERVERS.flatMap(([servers, { [id]: failover }]) => {
    if (!failover) return [];
    const lines =
      'whyNot' in failover
        ? [`  It does not run. ${asSentence(failover.whyNot)}.`]
        : failover.steps.map((step, index) => `  ${index + 1}. ${stepInWords(step)}`);
    return { servers, text: lines.join('\n') };
  });
  return [...grouped(texts, ({ text }) => text)].flatMap(([text, alike]) => [
    `On ${list(alike.map(({ servers }) => servers))}`,
    text,
    '',
  ]);
};

const namesOfServers = (id: FailoverId): string[] => {
  if (!FAILOVERS_OF_ONE_SERVER.includes(id)) return [];
  const rows = [
    [id, 'on every server'],
    ...(isInterruption(id) ? [] : [[`recovery/${id}`, 'on every server but that of --data']]),
    [`${id}-data`, 'on the server of --data'],
    [`recovery/${id}-NAME`, 'on one of several servers of your own'],
  ];
  const width = Math.max(...rows.map(([name = '']) => name.length));
  return ['Names', ...rows.map(([name = '', where]) => `  ${name.padEnd(width)}  ${where}`), ''];
};

export const describeFailover = (id: FailoverId): string[] => [
  'Expected: each instance of your program works again without a restart, and no confirmed work is lost or repeated.',
  '',
  ...stepsOf(id),
  ...namesOfServers(id),
];

export const LAGGING_STANDBY_STEPS: readonly string[] = [
  'Expected: your data stays consistent, although the database forgets commits that it has confirmed.',
  '',
  '  1. The standby stops receiving changes.',
  '  2. Your service handles a request, and confirms it.',
  '  3. The primary is killed, and the standby takes over without those commits.',
  '  4. The test checks your data, sends one more request, and checks it again.',
  '',
];
