/** The name under which a result keeps an image. */
import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { lastingName } from './images.ts';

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
