/** Lays a comparison out as a table with a column for each lock, which both formats draw. */

import type { LockSpeed } from '../../model/lock.ts';
import { duration, plural } from '../../model/phrases.ts';
import type { Millis } from '../../model/time.ts';
import type { Mark } from '../answer/tables.ts';
import {
  type Comparison,
  type Gap,
  HAZARDS,
  type Hazard,
  type Holders,
  type LeaseFigures,
  LOSSES,
  type Loss,
  type Missing,
  missingIn,
  openIn,
} from './figures.ts';

export interface Cell {
  readonly text: string;
  readonly mark?: Mark;
  /** What a bar shows. The cells of one section have the same unit. */
  readonly size?: number;
}

export interface Section {
  readonly title: string;
  readonly rows: readonly { readonly name: string; readonly cells: readonly Cell[] }[];
}

const LOSS_TITLES: Readonly<Record<Loss, string>> = {
  holderDies: 'Nobody has the lock after its holder dies',
  serverDies: 'Nobody has the lock after a server dies',
  serverFreezes: 'Nobody has the lock after a server freezes',
};

const HAZARD_NAMES: Readonly<Record<Hazard, string>> = {
  failover: 'in a failover',
  restart: 'in a restart',
  pause: 'in a long pause',
};

const TWO_HOLDERS = {
  protected: { mark: 'accepted', text: '2, data safe' },
  unharmed: { mark: 'fails', text: '2' },
  wrong: { mark: 'fails', text: '2, data wrong' },
} as const;

const twoDigits = (value: number): string => Number(value.toPrecision(2)).toLocaleString('en');
const seconds = (time: Millis): string => (time / 1_000).toFixed(1);

/** `2 s`, where `duration` would write `2.0 s`. */
export const timeInWords = (time: Millis): string =>
  time < 1_000 ? `${time} ms` : `${time / 1_000} s`;

export const waitInWords = (wait: Millis): string => `${twoDigits(wait)} ms`;

const missingCell = ({ kind }: Missing): Cell =>
  kind === 'open' ? { mark: 'open', text: 'no answer' } : { mark: 'untested', text: 'not tested' };

const gapCell = (gap: Gap): Cell => {
  if (gap.kind === 'stuck') {
    return { mark: 'fails', text: `over ${duration(gap.atLeast)}`, size: gap.atLeast };
  }
  if (gap.kind !== 'measured') return missingCell(gap);
  const ends = new Set([seconds(gap.least), seconds(gap.most)]);
  return { text: `${[...ends].join(' to ')} s`, size: gap.most };
};

const holdersCell = (holders: Holders): Cell => {
  if (holders.kind === 'one') return { mark: 'pass', text: '1' };
  if (holders.kind === 'gives-up') return { mark: 'fails', text: 'work stopped' };
  return holders.kind === 'two' ? TWO_HOLDERS[holders.data] : missingCell(holders);
};

export const sectionsOf = ({ locks, work }: Comparison): Section[] => {
  // `toSorted` puts the locks without a lease last.
  const leases = [
    ...new Set(locks.flatMap((lock) => lock.leases.map(({ lease }) => lease))),
  ].toSorted((one = 0, other = 0) => one - other);
  const byLease = (cellOf: (figures: LeaseFigures) => Cell): Section['rows'] =>
    leases.map((lease) => ({
      name: lease === undefined ? 'no lease' : `lease ${timeInWords(lease)}`,
      cells: locks.map((lock) => {
        const figures = lock.leases.find((candidate) => candidate.lease === lease);
        return figures ? cellOf(figures) : { text: '' };
      }),
    }));
  const speedRow = (
    name: string,
    figure: Exclude<keyof LockSpeed, 'includesMessages'>,
    inWords = waitInWords,
  ) => ({
    name,
    cells: locks.map(({ speed }) => ({ text: inWords(speed[figure]), size: speed[figure] })),
  });
  return [
    {
      title: 'The wait for a free lock',
      rows: [speedRow('median', 'medianWait'), speedRow('p99', 'p99Wait')],
    },
    {
      title: 'Grants in a second',
      rows: [speedRow('without work', 'grantsPerSecond', twoDigits)],
    },
    ...LOSSES.map((loss) => ({
      title: LOSS_TITLES[loss],
      rows: byLease((figures) => gapCell(figures[loss])),
    })),
    {
      title: `Holders at once during ${timeInWords(work)} of work`,
      rows: byLease((figures) => holdersCell(figures.work)),
    },
    {
      title: 'Holders at once under a fault',
      rows: HAZARDS.map((hazard) => ({
        name: HAZARD_NAMES[hazard],
        cells: locks.map((lock) => holdersCell(lock[hazard])),
      })),
    },
  ];
};

/** How the figures were measured, and why any are missing. */
export const notesOf = (comparison: Comparison): string[] => {
  const { locks, roundTrip, trials, wasBusy } = comparison;
  const network =
    roundTrip === 0
      ? 'with no delay on the network (`--round-trip` adds one)'
      : `with a round trip of ${timeInWords(roundTrip)}`;
  const ownLocks = locks.flatMap(({ name, source, servers }) =>
    source === undefined ? [] : `${name} is \`${source}\`, on ${servers}.`,
  );
  return [
    ...ownLocks,
    ...locks.flatMap(({ name, speed }) =>
      speed.includesMessages
        ? `The waits and grants of ${name} include the lines that it exchanges with the test, which add about 0.1 ms. A program that \`init\` writes times itself.`
        : [],
    ),
    `The waits and grants are those of one instance, ${network}. All servers share this machine, and none waits for its disk.`,
    ...(wasBusy
      ? [
          'Other programs kept this machine busy, so the waits are too long, and the other times are less exact.',
        ]
      : []),
    `Each time without a holder comes from ${plural(trials, 'run')}, and includes a waiter's pause between two attempts. The server is the primary or the leader, or a minority of Redlock's servers. A lock on a single server is unusable until that is back. The test's servers are set to replace a dead primary quickly, and yours may take much longer.`,
    ...(missingIn(comparison).some(({ kind }) => kind === 'untested')
      ? ['"not tested" means that no scenario has that fault for those servers.']
      : []),
    ...openIn(comparison).map(
      ({ lock, why, folder }) => `${lock} has no answer${folder ? ` in ${folder}` : ''}. ${why}`,
    ),
  ];
};
