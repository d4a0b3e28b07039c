import type Docker from 'dockerode';
import { expect, it, onTestFinished, vi } from 'vitest';
import { chooseImage, lastingName } from './images.ts';

const ID = 'sha256:1d';

const nameGiven = (answer: {
  readonly RepoDigests?: readonly string[] | null;
}): Promise<string> => {
  const docker = { getImage: () => ({ inspect: async () => answer }) } as unknown as Docker;
  return lastingName(docker, { name: 'redis:7.4.2-bookworm', id: ID });
};

it('keeps the digest by which an image can be pulled again, and the id of one that was made here', async () => {
  expect(await nameGiven({ RepoDigests: ['redis@sha256:d1'] })).toBe('redis@sha256:d1');
  for (const RepoDigests of [
    [],
    null,
    ['redlock-chaos/redis@sha256:d1'],
    ['docker.io/redlock-chaos/redis@sha256:d1'],
  ]) {
    expect(await nameGiven({ RepoDigests })).toBe(ID);
  }
  expect(await nameGiven({})).toBe(ID);
});

it.each([
  ['You have reached your unauthenticated pull rate limit.', 'redis:8', '`docker login`'],
  ['toomanyrequests: retry later', 'ghcr.io/shopify/toxiproxy:2', '`docker login ghcr.io`'],
])('advises a login if a registry says: %s', async (message, image, command) => {
  vi.stubEnv('DOCKER_CONFIG', '/nonexistent');
  onTestFinished(() => void vi.unstubAllEnvs());
  const refuse = (statusCode: number) => () =>
    Promise.reject(Object.assign(new Error(message), { statusCode }));
  const docker = { getImage: () => ({ inspect: refuse(404) }), pull: refuse(500) };
  const exact = { needsExactImage: true } as const;
  const choice = chooseImage(docker as unknown as Docker, image, () => {}, undefined, exact);
  await expect(choice).rejects.toMatchObject({ hint: expect.stringContaining(command) });
});
