/**
 * A Docker engine that hangs, is restarted, or has no room for a network: exit 4, named, and never
 * a pass.
 */
// @module-tag nightly
// @sample restarted in the middle of a run
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { removeProject } from '../../servers/runtime/docker/leftovers.ts';
import { NO_OWN_ENGINE, OwnEngine } from '../../servers/runtime/docker/own-engine.fixture.ts';
import { RunningCommand } from '../command.fixture.ts';
import { steadyRun } from './steady-run.fixture.ts';

describe.skipIf(NO_OWN_ENGINE)(
  `an engine${NO_OWN_ENGINE === undefined ? '' : ` (skipped: ${NO_OWN_ENGINE})`}`,
  () => {
    let engine: OwnEngine;

    beforeAll(async () => {
      // Room for two networks: the engine's own, and that of one run.
      engine = await OwnEngine.start('--default-address-pool', 'base=10.99.0.0/23,size=24');
    });

    afterAll(async () => {
      await engine?.[Symbol.asyncDispose]();
    });

    const here = (): Readonly<Record<string, string>> => ({
      DOCKER_HOST: `unix://${engine.socket}`,
    });
    const run = (): RunningCommand =>
      new RunningCommand(
        ['run', '-s', 'baseline', '-l', 'single', '--infra', 'docker', '--json'],
        here(),
        {},
        engine.beside,
      );
    const longRun = (): Promise<RunningCommand> => steadyRun('docker', here(), engine.beside);

    it('that has no address pool left', async () => {
      const network = await engine.docker.createNetwork({ Name: 'somebody-elses' });
      using command = run();
      const { code, stdout } = await command.finished;
      await network.remove();
      expect(JSON.parse(stdout).runs[0].failure).toMatch(
        /^Docker, making the network: .*address pool.*docker network prune/,
      );
      expect(code).toBe(4);
      expect(await engine.docker.listContainers({ all: true })).toEqual([]);
    });

    it('that is restarted in the middle of a run', async () => {
      using command = await longRun();
      await engine.stop();
      await engine.startAgain();
      const { code, stdout } = await command.finished;
      expect(JSON.parse(stdout).runs[0].failure).toMatch(
        /has ended, or cannot be reached|does not answer/,
      );
      expect(code).toBe(4);
      expect(await engine.docker.listContainers({ all: true })).toEqual([]);
      // A network that the engine removed during its shutdown may return with it. The next run, or
      // `clean`, removes it.
      await engine.docker.pruneNetworks();
    });

    it('that hangs', async () => {
      // It is needed again when the servers are to be removed.
      using command = run();
      await command.says('more grants');
      process.kill(engine.pid, 'SIGSTOP');
      const { code, stdout } = await command.finished;
      const { failure } = JSON.parse(stdout).runs[0];
      process.kill(engine.pid, 'SIGCONT');
      await removeProject(engine.docker, /redlock-chaos-[0-9a-f]{6}/.exec(failure)?.[0] ?? '');
      // Behind another call, if one was under way when it began to hang.
      expect(failure).toMatch(
        /not everything of \S+ could be removed: .*no answer within \d+ ms.*Remove the rest with: docker rm/,
      );
      expect(code).toBe(4);
    });

    it('that hangs before a run: it is named within five seconds', async () => {
      process.kill(engine.pid, 'SIGSTOP');
      using command = run();
      const { code, stderr } = await command.finished;
      process.kill(engine.pid, 'SIGCONT');
      expect(stderr).toContain(
        `no Docker engine answers at unix://${engine.socket} (the engine: no answer within 5000 ms)`,
      );
      expect(code).toBe(4);
    });
  },
);
