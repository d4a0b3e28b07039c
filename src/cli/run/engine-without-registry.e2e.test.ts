import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { RunningCommand } from '../command.fixture.ts';

it('an engine that cannot pull is passed over for local servers, unless --infra names it', async () => {
  // It has no images, and its registry refuses it.
  const engine = createServer(({ url = '' }, response) => {
    if (url.includes('/images/create')) {
      response.writeHead(500).end('{"message":"access denied by the proxy"}');
    } else if (/\/images\/.+\/json/.test(url)) {
      response.writeHead(404).end('{}');
    } else {
      response.end(url.includes('/json') ? '[]' : '{}');
    }
  });
  await once(engine.listen(0, '127.0.0.1'), 'listening');
  const env = {
    DOCKER_HOST: `tcp://127.0.0.1:${(engine.address() as AddressInfo).port}`,
    DOCKER_CONFIG: '/nonexistent',
  };
  using auto = new RunningCommand(['run', 'baseline', '--lock', 'single'], env);
  using docker = new RunningCommand(
    ['run', 'baseline', '--lock', 'single', '--infra', 'docker'],
    env,
  );
  const [{ code, stderr }, named] = await Promise.all([auto.finished, docker.finished]).finally(
    () => engine.close(),
  );
  expect(stderr).toMatch(
    /Servers run as local processes \(--infra local\): .*access denied by the proxy/,
  );
  expect([code, named.code]).toEqual([0, 4]);
});
