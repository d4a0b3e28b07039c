/** Samples the processor time and the memory of this process's descendants. It needs Linux. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';

/** Linux counts processor time in hundredths of a second. */
const TICKS = 100;
const OURS =
  /\/dist\/(?:bin\/redlock-chaos|src\/(?:testbed|cli)\/)|^\S*(?:toxiproxy-server|guard-a)/;
const SERVER = /^(?:postgres|mariadbd|mysqld|redis-server)$/;

export type Owner = 'redlock-chaos' | 'application' | 'servers' | 'setup and client';

interface Process {
  readonly id: string;
  readonly parent: string;
  readonly command: string;
  readonly seconds: number;
  readonly secondsOfEndedChildren: number;
}

const readProcess = (id: string): Process[] => {
  try {
    const fields = readFileSync(`/proc/${id}/stat`, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ');
    const secondsAt = (at: number): number => (Number(fields[at]) + Number(fields[at + 1])) / TICKS;
    const command = readFileSync(`/proc/${id}/cmdline`, 'utf8').replaceAll('\0', ' ');
    const times = { seconds: secondsAt(11), secondsOfEndedChildren: secondsAt(13) };
    return command ? [{ id, parent: fields[1] ?? '', command, ...times }] : [];
  } catch {
    return []; // it has ended meanwhile
  }
};

const nameOf = ({ command }: Process): string => {
  const [program = '', script = ''] = command
    .split(' ')
    .filter((word) => !word.startsWith('-'))
    .map((word) => basename(word));
  return /^(?:node|python|ruby)/.test(program) ? `${program} ${script}` : program;
};

const ownerOf = (sampled: Process, isInInstance: boolean): Owner => {
  if (OURS.test(sampled.command)) return 'redlock-chaos';
  if (isInInstance) return 'application';
  return SERVER.test(nameOf(sampled)) ? 'servers' : 'setup and client';
};

export class Processes {
  /** By the id of the process. */
  readonly times = new Map<string, { name: string; owner: Owner; seconds: number }>();
  /** The ids of the processes that a supervisor has started, one for each instance. */
  readonly instances = new Set<string>();

  sample(): void {
    const all = readdirSync('/proc').filter(Number).flatMap(readProcess);
    const childrenOf = (id: string) => all.filter(({ parent }) => parent === id);
    const visit = (sampled: Process, isInInstance: boolean): void => {
      const name = nameOf(sampled);
      const children = childrenOf(sampled.id);
      let { seconds } = sampled;
      if (name === 'postgres') {
        // Most of its sessions are too short to be sampled, so their parent accounts for them.
        seconds += sampled.secondsOfEndedChildren;
        for (const child of children) seconds += child.seconds;
      } else {
        const isSupervisor = name === 'node supervisor.js';
        for (const child of children) {
          if (isSupervisor) this.instances.add(child.id);
          visit(child, isInInstance || isSupervisor);
        }
      }
      seconds = Math.max(seconds, this.times.get(sampled.id)?.seconds ?? 0);
      this.times.set(sampled.id, { name, owner: ownerOf(sampled, isInInstance), seconds });
    };
    for (const child of childrenOf(String(process.pid))) visit(child, false);
  }

  /** The resident memory of the command's own process, or 0 if that is not running. */
  get megabytes(): number {
    const [id] = [...this.times].find(([, { name }]) => name === 'node redlock-chaos.js') ?? [];
    try {
      return (
        Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${id}/status`, 'utf8'))?.[1] ?? 0) / 1_024
      );
    } catch {
      return 0;
    }
  }
}
