import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { lateStartError, wrongPortInWords } from './slow-start.ts';

const SERVICE = `const server = require('node:net').createServer();
server.listen(0, '127.0.0.1', () => console.log(server.address().port));`;

it.runIf(existsSync('/proc/self/net/tcp'))(
  'names the port on which a service listens instead',
  async () => {
    const service = spawn(process.execPath, ['-e', SERVICE], { detached: true });
    onTestFinished(() => void service.kill());
    const port = Number.parseInt(String(await once(service.stdout, 'data')), 10);
    expect(wrongPortInWords(service.pid, port)).toBeUndefined();
    const error = lateStartError({
      instance: 'c1',
      port: 1,
      group: service.pid,
      limit: 8_000,
      output: '',
    });
    expect(error.sentence).toMatch(new RegExp(`but listens on port ${port};.* PORT `));
    expect(error.exitCode).toBe(64);
  },
);
