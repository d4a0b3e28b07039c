import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it } from 'vitest';
import { connectionsFromProc, connectionsOfGroups, fromLsof } from './connections.ts';

const hasLsof = spawnSync('lsof', ['-v']).error === undefined;

const SOURCES = [
  ['/proc', connectionsFromProc, process.platform === 'linux'],
  ['lsof', fromLsof, hasLsof],
  ['what is there', connectionsOfGroups, hasLsof || process.platform === 'linux'],
] as const;

it.each(SOURCES.filter(([, , isThere]) => isThere))(
  'from %s: lists the connections of the programs that a process has started, and not its own',
  async (_, connectionsOf) => {
    const server = createServer(() => {});
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const script = `require('node:net').connect(${port}, '127.0.0.1', () => console.log('there'))`;
    // The shell leads the group: `true` keeps it from becoming the program.
    const shell = spawn('sh', ['-c', `"${process.execPath}" -e "${script}"; true`], {
      detached: true,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const leader = shell.pid as number;
    try {
      await once(shell.stdout, 'data');
      // Two runs that ask at once each get their own groups.
      const [own, none] = await Promise.all([connectionsOf([leader]), connectionsOf([])]);
      expect(own).toEqual(new Map([[leader, new Set([`127.0.0.1:${port}`])]]));
      expect(none).toEqual(new Map());
    } finally {
      process.kill(-leader, 'SIGKILL');
      server.close();
    }
    await once(shell, 'close');
    expect(await connectionsOf([leader])).toEqual(new Map([[leader, new Set()]]));
  },
);

// The guard holds each `connect` back for a moment, so a look often comes just before it.
it.runIf(process.platform === 'linux')(
  'sees a connection whose socket was not yet connected at the previous look',
  async ({ onTestFinished }) => {
    const server = createServer(() => {}).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    // Node.js cannot open a socket without connecting it.
    const script = `import socket; s = socket.socket(); input('open'); s.connect(('127.0.0.1', ${port})); input('connected')`;
    const shell = spawn('sh', ['-c', `python3 -c "${script}"; true`], { detached: true });
    const leader = shell.pid as number;
    onTestFinished(() => {
      process.kill(-leader, 'SIGKILL');
      server.close();
    });
    await once(shell.stdout, 'data');
    expect(connectionsFromProc([leader]).get(leader)).toEqual(new Set());
    shell.stdin.write('\n');
    await once(shell.stdout, 'data');
    expect(connectionsFromProc([leader]).get(leader)).toEqual(new Set([`127.0.0.1:${port}`]));
  },
);
