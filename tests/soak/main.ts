/**
 * Stress-tests the command and looks for leftovers. `npm run soak -- [--minutes 60] [--seed 5c6f]
 * [--short] [--only kills]`. After a failure it prints the seed and the current action, and exits
 * with 1.
 */
import { parseArgs } from 'node:util';
import { duration } from '../../src/model/phrases.ts';
import { newSeed, randomFrom } from '../../src/model/random.ts';
import { clockFrom, nanosToMillis, newOrigin } from '../../src/model/time.ts';
import { badFiles } from './bad-files.ts';
import { drawnFaults } from './drawn-faults.ts';
import { kills } from './kills.ts';
import { outages } from './outages.ts';
import { repeats } from './repeats.ts';
import type { Part, Soak } from './soak.ts';

const PARTS: Readonly<Record<string, Part>> = {
  files: badFiles,
  repeats,
  faults: drawnFaults,
  outages,
  kills,
};

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '60' },
    seed: { type: 'string', default: newSeed() },
    short: { type: 'boolean', default: false },
    only: { type: 'string', multiple: true, default: Object.keys(PARTS) },
  },
});

const clock = clockFrom(newOrigin());
const say = (line: string): void =>
  void process.stdout.write(`${duration(nanosToMillis(clock.now())).padStart(7)}  ${line}\n`);

say(`seed ${values.seed}`);
for (const [name, part] of Object.entries(PARTS)) {
  if (!values.only.includes(name)) continue;
  let doing = 'nothing yet';
  const soak: Soak = {
    random: randomFrom(values.seed, name),
    short: values.short,
    isOver: () => nanosToMillis(clock.now()) > Number(values.minutes) * 60_000,
    doing: (what) => {
      doing = what;
    },
  };
  try {
    say(`${name}: ${await part(soak)}`);
  } catch (error) {
    say(
      `${name}: FAILED with seed ${values.seed}, at ${doing}\n${error instanceof Error ? error.stack : String(error)}`,
    );
    process.exitCode = 1;
  }
}
