import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { membersOf } from './group-members.ts';

it.runIf(process.platform === 'linux')(
  'finds members that an earlier scan passed over, and members that started since',
  async () => {
    const shell = spawn('sh', ['-c', 'while read -r _; do sleep 60 & echo $!; done'], {
      detached: true,
    });
    const leader = shell.pid as number;
    const startMember = async (): Promise<number> => {
      shell.stdin.write('\n');
      return Number(String(await once(shell.stdout, 'data')));
    };
    try {
      const first = await startMember();
      expect(membersOf([]).size).toBe(0);
      const second = await startMember();
      expect(new Set(membersOf([leader]).keys())).toEqual(new Set([leader, first, second]));
    } finally {
      process.kill(-leader, 'SIGKILL');
    }
  },
);
