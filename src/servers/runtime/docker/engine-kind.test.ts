/** What is said of an engine, by what it says of itself. */
import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import {
  checkThrottleCounters,
  leakyNetworkWarning,
  routesNeighboursToPorts,
} from './engine-kind.ts';

/** An engine with these parts beside its own. */
const engine = (Version: string, parts: readonly string[] = [], system = 'Debian'): Docker => {
  const Components = ['Engine', ...parts].map((Name) => ({ Name }));
  return {
    version: async () => ({ Version, Components }),
    info: async () => ({ OperatingSystem: system }),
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

it('knows that the local network reaches published ports only with a plain Docker before 28', async () => {
  for (const version of ['20.10.24', '27.5.1']) {
    expect(await routesNeighboursToPorts(engine(version))).toBe(true);
  }
  for (const closed of [
    engine('28.0.0'),
    engine('27.5.1', ['rootlesskit']),
    engine('27.5.1', [], 'Docker Desktop'),
    engine('27.5.1', [], 'OrbStack'),
    podman,
  ]) {
    expect(await routesNeighboursToPorts(closed)).toBe(false);
  }
});

it('warns on Podman that the network of a stack may lead to this machine', async () => {
  expect(await leakyNetworkWarning(podman)).toContain(
    'may be able to reach the ports of this machine',
  );
  expect(await leakyNetworkWarning(engine('28.0.0'))).toBeUndefined();
});
