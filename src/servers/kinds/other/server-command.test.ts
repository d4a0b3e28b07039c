import { describe, expect, it } from 'vitest';
import { readComposeFile } from '../../runtime/compose/file.ts';
import { interpolate, valueWith } from '../../runtime/compose/interpolate.ts';
import { planCluster } from '../../runtime/compose/plan-cluster.ts';
import { composePath } from '../../runtime/package-root.ts';
import { isServerCommand, readServerCommands, useServerCommands } from './server-command.ts';

it('tells a command from an address', () => {
  expect(['127.0.0.1:80', 'a=[::1]:80', 'a=nats-server -p {port}'].map(isServerCommand)).toEqual([
    false,
    false,
    true,
  ]);
});

it.each([
  [['nats-server -a {host}'], /nothing tells the server its port/],
  [['nats-server -p {port}', '127.0.0.1:80'], /127\.0\.0\.1:80: an address, beside a command/],
  [['folder=nats-server -p {port}'], /folder means something else in a run/],
  [['a=nats-server -p {port}', 'a=nats-server -p {port}'], /two servers are called a/],
])('refuses %j', (texts, why) => {
  expect(() => readServerCommands(texts)).toThrow(why);
});

describe('in a plan', () => {
  const planned = (...texts: string[]) => {
    const plan = planCluster(readComposeFile(composePath()), {
      topologies: ['independent'],
      apart: [],
    });
    return useServerCommands(plan, readServerCommands(texts));
  };
  /** What the shell gets. */
  const scriptOf = ({ nodes }: ReturnType<typeof planned>, name: string): string | undefined => {
    const text = nodes
      .find((node) => node.name === name)
      ?.service.command[0]?.split(/>kept; cd '.*?' && /)[1];
    return (
      text &&
      interpolate(
        text,
        valueWith({ REDLOCK_CHAOS_ADDRESS: '127.9.9.9', REDLOCK_CHAOS_FOLDER: '/tmp/a' }),
      )
    );
  };

  it('gets its address, and those of the others', () => {
    const plan = planned(
      'a=serve {host}:{port} {folder} --peer {b.host}:{b.peer-port} {unknown}',
      'b=serve {port} $HOME && true',
    );
    expect(scriptOf(plan, 'a')).toBe(
      'exec serve 127.9.9.9:16401 /tmp/a/data --peer 127.9.9.9:16702 {unknown}',
    );
    expect(scriptOf(plan, 'b')).toBe('serve 16402 $HOME && true');
  });

  it("leaves the shell's variables alone, although they are named like placeholders", () => {
    expect(scriptOf(planned(`export port={port}; serve \${port} \${folder}`), 'server')).toBe(
      `export port=16401; serve \${port} \${folder}`,
    );
  });

  it('takes the place of its shell, where it is one command', () => {
    const scripts = [
      'A=1 B=2 serve {port} 2>&1',
      'serve {port} &>log',
      'cd /app && serve {port}',
      'serve {port} | tee log',
    ];
    expect(scripts.map((script) => scriptOf(planned(script), 'server'))).toEqual([
      'A=1 B=2 exec serve 16401 2>&1',
      'exec serve 16401 &>log',
      'cd /app && serve 16401',
      'serve 16401 | tee log',
    ]);
  });

  it('takes the places of our own servers, and their links', () => {
    const { nodes, namespaces } = planned('serve {port}');
    expect(nodes.map(({ name, role }) => `${name} ${role}`)).toEqual([
      'ledger ledger',
      'server other',
    ]);
    expect(namespaces.flatMap(({ links }) => links.map(({ name }) => name))).toContain(
      'contenders>server',
    );
    expect(namespaces.flatMap(({ links }) => links).some(({ to }) => to.startsWith('redis-'))).toBe(
      false,
    );
  });
});
