/** What is said of an engine, by what it says of itself. */
import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { checkThrottleCounters, leakyNetworkWarning, openPortsWarning } from './engine-kind.ts';

/** An engine with these parts beside its own. */
const engine = (Version: string, parts: readonly string[] = [], platform = ''): Docker => {
  const Components = ['Engine', ...parts].map((Name) => ({ Name }));
  return {
    version: async () => ({ Version, Platform: { Name: platform }, Components }),
  } as unknown as Docker;
};

const podman = {
  version: async () => ({ Version: '4.3.1', Components: [{ Name: 'Podman Engine' }] }),
} as unknown as Docker;

it('refuses to throttle on Podman, which does not count how often it does', async () => {
  await expect(checkThrottleCounters(podman)).rejects.toThrow(
    'the fault throttle cannot be proved on Podman 4.3.1',
  );
  await checkThrottleCounters(engine('20.10.24', ['containerd']));
});

it('warns of ports that the local network can reach: with Docker before 28, where containers are in a network of this machine', async () => {
  for (const version of ['20.10.24', '27.5.1']) {
    expect(await openPortsWarning(engine(version))).toMatch(
      `Docker ${version} lets machines of its local network reach the ports`,
    );
  }
  for (const closed of [
    engine('28.0.0'),
    engine('27.5.1', ['rootlesskit']),
    engine('27.5.1', [], 'Docker Desktop 4.38.0 (181591)'),
    podman,
  ]) {
    expect(await openPortsWarning(closed)).toBeUndefined();
  }
});

it('warns on Podman that the network of a stack may lead to this machine', async () => {
  expect(await leakyNetworkWarning(podman)).toContain(
    'may be able to reach the ports of this machine',
  );
  expect(await leakyNetworkWarning(engine('28.0.0'))).toBeUndefined();
});
