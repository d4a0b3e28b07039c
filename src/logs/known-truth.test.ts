/**
 * Logs whose truth is known, as several machines write them: clocks differ, files are put together,
 * lines get lost. What is reported must have happened, and a long overlap must never pass.
 */
import { describe, expect } from 'vitest';
import { randomFrom } from '../model/random.ts';
import { itForSeeds } from '../model/seeds.fixture.ts';
import type { Finding } from '../model/verdict.ts';
import {
  type Deed,
  logFile,
  START_TIME,
  verdictOn,
  WRITERS,
  type WriterName,
} from './logs.fixture.ts';

const CLOCKS_DIFFER = 40;
const CLOCK_ERROR = 50;

interface TrueHold {
  readonly who: string;
  readonly key: string;
  readonly enter: number;
  readonly exit: number;
}

/** A deed, and when it really happened. */
interface TrueDeed extends Deed {
  readonly really: number;
}

const story = (writer: string, seed: number) => {
  const random = randomFrom(writer, seed);
  const below = (most: number): number => Math.floor(random() * most);
  const workers = Array.from({ length: 2 + below(4) }, (_, index) => ({
    name: `worker-${index + 1}`,
    offset: below(CLOCKS_DIFFER + 1),
  }));
  const hasOverlap = random() < 0.5;
  const holds: TrueHold[] = [];
  for (const key of ['orders', 'invoices'].slice(0, 1 + below(2))) {
    let free = START_TIME + below(1_000);
    for (let turn = 0; turn < 12; turn += 1) {
      const others = workers.filter(({ name }) => name !== holds.at(-1)?.who);
      const { name = '' } = others[below(others.length)] ?? {};
      const intrudes = hasOverlap && turn > 0 && random() < 0.15;
      const enter = intrudes ? free - 1 - below(900) : free + 1 + below(random() < 0.5 ? 5 : 400);
      const exit = Math.max(enter, free) + 1 + below(1_000);
      // Nobody enters twice at once.
      if (holds.some((hold) => hold.who === name && hold.key === key && hold.exit >= enter)) {
        continue;
      }
      holds.push({ who: name, key, enter, exit });
      free = Math.max(free, exit);
    }
  }
  const deeds = workers.map(({ name, offset }) =>
    holds
      .filter(({ who }) => who === name)
      .flatMap(({ who, key, enter, exit }): TrueDeed[] => [
        { who, key, did: 'acquired', at: enter + offset, really: enter },
        { who, key, did: 'released', at: exit + offset, really: exit },
      ])
      .toSorted((one, other) => one.at - other.at),
  );
  return { below, deeds };
};

/**
 * The holds that the lines prove: where a release and the next acquisition are lost, two look like
 * one.
 */
const holdsIn = (lines: readonly TrueDeed[]): TrueHold[] => {
  const open = new Map<string, TrueHold>();
  const holds: TrueHold[] = [];
  for (const { who, key, did, really } of lines.toSorted(
    (one, other) => one.really - other.really,
  )) {
    const name = `${who} ${key}`;
    const hold = open.get(name);
    if (hold) holds.push(did === 'released' ? { ...hold, exit: really } : hold);
    // Without its release, a hold is certain only for the moment of its beginning.
    if (did === 'acquired') open.set(name, { who, key, enter: really, exit: really });
    else open.delete(name);
  }
  return [...holds, ...open.values()];
};

const overlapOf = (one: TrueHold, other: TrueHold): number =>
  one.key === other.key && one.who !== other.who
    ? Math.min(one.exit, other.exit) - Math.max(one.enter, other.enter)
    : 0;

type Lines = readonly (readonly TrueDeed[])[];

/** How logs come together, and what happens to them on the way. */
const FORMS: readonly ((deeds: Lines, below: (most: number) => number) => Lines)[] = [
  (deeds) => deeds,
  (deeds) => [deeds.flat()],
  (deeds) => [deeds.flat().toSorted((one, other) => one.at - other.at)],
  (deeds) => [deeds.flat().toSorted((one, other) => other.at - one.at)],
  (deeds, below) => deeds.map((lines) => lines.slice(below(4))),
  (deeds, below) => deeds.map((lines) => lines.slice(0, Math.max(1, lines.length - below(4)))),
  (deeds, below) => [
    deeds
      .flat()
      .toSorted((one, other) => one.at - other.at)
      .filter(() => below(15) > 0),
  ],
];

const expectOnlyRealOverlaps = (
  findings: readonly Finding[],
  holds: readonly TrueHold[],
  which: string,
): void => {
  for (const { contenders, key, counts } of findings) {
    if (!counts) continue;
    const [one, other] = contenders;
    const really = holds.some(
      (a) =>
        a.who === one &&
        a.key === key &&
        holds.some((b) => b.who === other && overlapOf(a, b) >= 0),
    );
    expect(really, `${which}: ${one} and ${other} never met`).toBe(true);
  }
};

describe.each(Object.keys(WRITERS) as WriterName[])('in a log as written by %s', (writer) => {
  itForSeeds(
    'no overlap is invented or hidden',
    { quick: FORMS.length, full: 60 },
    async (seeds) => {
      for (const seed of seeds) {
        const { below, deeds } = story(writer, seed);
        const form = FORMS[seed % FORMS.length] ?? ((all: Lines) => all);
        const files = form(deeds, below).filter((lines) => lines.length > 0);
        const logs = files.map((lines, index) =>
          logFile(`${index}.log`, lines.map((deed) => `${WRITERS[writer](deed)}\n`).join('')),
        );
        const { exitCode, checks } = await verdictOn(logs);
        const holds = holdsIn(files.flat());
        const which = `seed ${seed}\n${logs.length} files`;
        expectOnlyRealOverlaps(checks[0]?.findings ?? [], holds, which);
        const longest = Math.max(
          0,
          ...holds.flatMap((one) => holds.map((other) => overlapOf(one, other))),
        );
        if (longest > CLOCK_ERROR) {
          expect(exitCode, `${which}: an overlap of ${longest} ms`).not.toBe(0);
        }
        if (longest > 2 * CLOCK_ERROR + CLOCKS_DIFFER) {
          expect(exitCode, `${which}: an overlap of ${longest} ms`).toBe(1);
        }
      }
    },
  );
});
