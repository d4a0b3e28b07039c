/**
 * Starts the user's command once, in a process group of its own, and reports how it ends.
 *
 * The program is not the leader of that group, because a leader may not call setsid(2), which some
 * programs do. A shell leads the group instead, or the guard that starts this shell. The
 * shell starts a second one, which reports its process id and then replaces itself with the
 * program.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';
import type { Readable } from 'node:stream';
import type { InstanceAssignment } from '../../model/custom-lock.ts';
import { shellWords } from '../../model/shell-words.ts';
import { hasJustEnded } from '../../servers/runtime/proc-stat.ts';
import { markingCommand } from '../../servers/runtime/process-family.ts';
import { shellUnderGuard } from './under-guard.ts';

export interface ProgramStart {
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /**
   * Where its output goes: a pipe, or the descriptor of a file. Its input is always a pipe that
   * stays open, since some programs exit when their input ends.
   */
  readonly output: 'pipe' | number;
  readonly guard?: InstanceAssignment['guard'];
}

export interface ProgramEnd {
  /** Such as `it ended with code 1`. */
  readonly how: string;
  readonly code?: number;
}

/**
 * Passes the script of the second shell. That keeps the command out of the leader's command line,
 * where `pkill -f` would find it twice.
 */
const START_VARIABLE = 'REDLOCK_CHAOS_START';
/**
 * The shells report on descriptor 4: first the program's process id, and at its end the signal that
 * has killed it, if one did. A shell prints a line such as `Killed` when its child dies of a
 * signal, so the first shell's standard error goes to descriptor 4. Descriptor 3 saves the real one
 * for the program. Bash names the signal only outside its POSIX mode.
 *
 * Each descriptor is closed by an `exec` without a program. For `exec PROGRAM 4>&-`, the bash 3.2
 * of macOS saves a copy, which the program's children would keep open after its end.
 */
const LEADER_SCRIPT = `[ -z "$BASH_VERSION" ] || set +o posix; exec 3>&2 2>&4; (exec 2>&3 3>&-; exec /bin/sh -c "$${START_VARIABLE}"); exit $?`;
/** Reported in place of the process id if there is no such program. */
const MISSING = 'missing';
/** If a signal has killed the program, the shell exits with this plus the signal's number. */
const SIGNAL_EXIT_BASE = 128;

/**
 * A shell may drop a variable such as `spring.redis.host`, and macOS hides those of its linker from
 * system programs.
 */
const survivesShell = (name: string): boolean =>
  /^[a-z_]\w*$/i.test(name) && !name.startsWith('DYLD_');

const startScript = ({ command, environment }: ProgramStart): string => {
  const [program = ''] = command;
  const fragileVariables = Object.entries(environment).flatMap(([name, value]) =>
    survivesShell(name) ? [] : `${name}=${value}`,
  );
  // `env` sets those variables after the shell. It would take a program with `=` in its path for
  // one more variable, so such a program is started through `nice -n0`, which changes nothing.
  const words =
    fragileVariables.length > 0
      ? [
          '/usr/bin/env',
          ...fragileVariables,
          ...(program.includes('=') ? ['nice', '-n0'] : []),
          ...command,
        ]
      : command;
  return [
    `unset ${START_VARIABLE}`,
    `command -v -- ${shellWords([program])} >/dev/null || { echo ${MISSING} >&4; exit; }`,
    markingCommand('$$'),
    'echo $$ >&4',
    'exec 4>&-',
    `exec ${shellWords(words)}`,
  ].join('\n');
};

export class ProgramProcess {
  /** The shell or the guard that leads the group. Its standard streams are those of the program. */
  readonly leader: ChildProcess;
  /** Resolves when the program has ended. A child of it may keep its output open for longer. */
  readonly ended: Promise<ProgramEnd>;
  /** What the shells have written to descriptor 4. */
  #report = '';
  #hasEnded = false;

  /** `label` names the run in the leader's command line, so that leftovers can be found. */
  constructor(start: ProgramStart, label: string) {
    const { command, environment, output, guard } = start;
    const shell = shellUnderGuard(guard, 'your application', ['-c', LEADER_SCRIPT, label]);
    const leader = spawn(...shell, {
      env: { ...environment, [START_VARIABLE]: startScript(start) },
      detached: true,
      stdio: ['pipe', output, output, 'ignore', 'pipe'],
    });
    this.leader = leader;
    const reports = leader.stdio?.[4] as Readable | undefined;
    reports?.on('data', (chunk: Buffer) => {
      this.#report += chunk;
    });
    const reported = new Promise((resolve) => reports?.once('close', resolve));
    this.ended = new Promise((resolve) => {
      leader.once('error', ({ message }) => {
        this.#hasEnded = true;
        resolve({ how: `it could not be started: ${message}` });
      });
      leader.once('exit', (code, signal) => {
        this.#hasEnded = true;
        resolve(reported.then(() => this.#endOf(command[0] ?? '', code ?? 0, signal)));
      });
    });
  }

  /** Undefined before the program runs, and after its end. */
  get pid(): number | undefined {
    return this.#hasEnded ? undefined : Number.parseInt(this.#report, 10) || undefined;
  }

  /** On a busy machine the leader reports the program's end late, so the system is asked too. */
  get hasEnded(): boolean {
    return this.#hasEnded || (this.pid !== undefined && hasJustEnded(this.pid));
  }

  #endOf(program: string, code: number, leadersSignal: string | null): ProgramEnd {
    const [firstLine, signalLine] = this.#report.split('\n');
    if (firstLine === MISSING) return { how: `there is no program ${program}` };
    // An exit code of 137 may be the program's own. It means SIGKILL only if the shell has also
    // printed a line such as `Killed`.
    const reportedSignal =
      signalLine &&
      Object.entries(constants.signals).find(
        ([, number]) => number === code - SIGNAL_EXIT_BASE,
      )?.[0];
    const signal = leadersSignal ?? reportedSignal;
    return signal
      ? { how: `it was ended by ${signal}` }
      : { how: `it ended with code ${code}`, code };
  }
}
