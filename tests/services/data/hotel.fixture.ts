/**
 * The command lines that test the forms of the hotel's service (forms.mjs), each with the servers
 * and the invariant that it needs, and a reader of their answers.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunningCommand } from '../../../src/cli/command.fixture.ts';
import type { Difference } from '../../../src/model/stored/difference.ts';
import type { RunResult } from '../../../src/model/verdict.ts';
import { pathOf } from '../service.fixture.ts';

const HOTEL = pathOf('data/hotel.mjs');

const POSTGRESQL = ['--on', 'postgresql-single'];
const WITH_REDIS = ['--on', 'single', '--data', 'postgresql'];
const WITH_GATEWAY = [
  ...POSTGRESQL,
  ...['--data', `node '${pathOf('data/gateway.mjs')}' {host} {port}`],
  ...['--env', 'GATEWAY_URL=http://{data}'],
];

export const ROOMS_ADD_UP =
  "select vacant + (select count(*) from bookings where state <> 'cancelled') = 100 from hotels";
const ROOMS = ['--verify-sql', ROOMS_ADD_UP];
const ONE_UPGRADE = ['--verify-sql', "select count(*) <= 1 from upgrades where guest = 'ann'"];

/** It must cover a few rounds of a background job, and the time that a worker needs. */
const LONGER_SETTLE = ['--settle', '1s'];

const OPTIONS = {
  'lost-update': [...POSTGRESQL, ...ROOMS],
  'different-keys': [...WITH_REDIS, ...ROOMS],
  'stale-holder': [...WITH_REDIS, ...ROOMS],
  'shared-connection': [...POSTGRESQL, ...ROOMS],
  'check-then-insert': [...POSTGRESQL, ...ONE_UPGRADE],
  'insert-beside-job': [...POSTGRESQL, ...ONE_UPGRADE, ...LONGER_SETTLE],
  'check-in-statement': [...POSTGRESQL, ...ONE_UPGRADE],
  'early-job': [
    ...WITH_REDIS,
    ...['--verify-sql', "select count(*) = 0 from bookings where state = 'new'"],
    ...LONGER_SETTLE,
  ],
  'repeated-write': [
    ...POSTGRESQL,
    ...['--verify-sql', 'select count(*) = count(distinct request) from tips'],
  ],
  'revived-booking': [...POSTGRESQL, ...ROOMS, ...LONGER_SETTLE],
  'repeated-charge': [
    ...WITH_GATEWAY,
    ...[
      '--verify',
      'charges=$(curl -s "$GATEWAY_URL"); echo "$charges charges"; [ "$charges" -le 1 ]',
    ],
  ],
  'id-blocks': [...POSTGRESQL, ...ROOMS],
  'one-off': [...POSTGRESQL, ...ROOMS],
  'slow-start': [...POSTGRESQL, ...ROOMS],
  'never-listens': [...POSTGRESQL, ...ROOMS],
} satisfies Record<string, readonly string[]>;

export type Form = keyof typeof OPTIONS;

interface Variant {
  readonly isMended?: boolean;
  /** Replaces the form's own servers and invariant. */
  readonly instead?: readonly string[];
  readonly more?: readonly string[];
}

/** The arguments of `redlock-chaos`. Its waits are short, since the hotel answers at once. */
export const testOf = (form: Form, { isMended, instead, more = [] }: Variant = {}): string[] => [
  ...['test', '--json', '--infra', 'local', '--settle', '100ms', '--ttl', '1000'],
  ...['--setup', `node '${HOTEL}' migrate`, '--env', 'PORT={listen}'],
  ...['--load', 'curl -sf -X POST http://127.0.0.1:{listen}/'],
  ...(instead ?? OPTIONS[form]),
  ...more,
  ...['--', 'node', HOTEL, form, ...(isMended ? ['mended'] : [])],
];

interface Proof {
  /** Such as `data:race`. */
  readonly bug: string | undefined;
  /** Each as `request: outcome`. */
  readonly lines: readonly string[];
  /** Undefined unless the serial check has found the bug. */
  readonly difference: Difference | undefined;
  readonly folder: string;
}

interface Answer {
  readonly code: number | null;
  /** The names of the bugs in the report. */
  readonly bugs: readonly string[];
  /** The progress and the conclusion, for the message of a failed assertion. */
  readonly said: string;
}

export const answerOf = async (command: RunningCommand): Promise<Answer> => {
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const report: { groups?: { bugs: { name: string }[] }; answer?: unknown } = JSON.parse(stdout);
  return {
    code,
    bugs: report.groups?.bugs.map(({ name }) => name) ?? [],
    said: `${stderr}${JSON.stringify(report.answer)}`,
  };
};

/** Reads the folder of the first bug that the command has announced, once it has ended. */
export const proofOf = async (command: RunningCommand): Promise<Proof> => {
  const { stderr } = await command.finished;
  const path = /Its proof: npx redlock-chaos report (\S+)/.exec(stderr)?.[1];
  if (path === undefined) throw new Error(`it announced no bug: ${stderr}`);
  const folder = join(command.folder, path);
  const { checks }: RunResult = JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8'));
  const [breach] = checks.flatMap(({ findings }) => findings.flatMap((one) => one.breach ?? []));
  const lines = breach?.proof.map(({ text, outcome }) => `${text}: ${outcome ?? ''}`) ?? [];
  return { bug: breach?.name, lines, difference: breach?.difference, folder };
};

/** Presses Ctrl-C when the first bug is announced, which saves the time of the remaining trials. */
export const stopAtProof = async (command: RunningCommand): Promise<Proof> => {
  await command.says('Its proof:');
  command.child.kill('SIGINT');
  return await proofOf(command);
};
