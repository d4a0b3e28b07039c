/** The Docker commands of a test without `--stack`, beside a container of the user. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { connectEngine, engineAnswers } from '../../servers/runtime/docker/engine.ts';
import { chooseImage } from '../../servers/runtime/docker/images.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import { lookForProgram } from '../../servers/runtime/programs.ts';
import { newProject } from '../choose-mode.ts';
import { DockerGuard } from './docker-guard.ts';

const DOCKER = lookForProgram('docker');
/** The name of the user's container, volume and network. */
const OWN = `users-${process.pid}`;
const NEW = `made-${process.pid}`;
const variables = { ...process.env, OWN, NEW, DOCKER, IMAGE: '' };

const shell = async (script: string, added: object = {}): Promise<string> => {
  const env = { ...variables, ...added };
  return (await promisify(execFile)('/bin/sh', ['-c', script], { env })).stdout.trim();
};

const guarded = async (script: string) => {
  const refusals: string[] = [];
  using guard = await DockerGuard.open({
    project: newProject(),
    environment: {},
    services: undefined,
    mayStartContainers: true,
    instanceNamed: () => undefined,
    onRefusal: ({ message }) => refusals.push(message),
  });
  const resources = guard.guarded({ variables: {}, files: {}, values: {}, fileFolder: '' });
  return { output: await shell(script, resources.variables), refusals };
};

describe.skipIf(!DOCKER || !(await engineAnswers()))('beside a container of the user', () => {
  beforeAll(async () => {
    const image = readComposeFile(composePath()).services['ledger']?.image ?? '';
    variables.IMAGE = (await chooseImage(await connectEngine(), image, () => {})).name;
    await shell(`docker network create $OWN
      docker run -d --name $OWN --network $OWN -v $OWN:/own --entrypoint sleep $IMAGE infinity
      docker volume create $OWN-unused`);
  });
  afterAll(async () => {
    await shell(`docker rm -f $OWN $NEW; docker network rm $OWN $NEW
      docker volume rm -f $OWN $OWN-unused $NEW`);
  });

  it.each([
    ['docker exec $OWN sh -c "echo >/own/changed"', 'container'],
    ['$DOCKER exec $OWN sh -c "echo >/own/changed"', 'container'],
    ['PATH=/usr/local/bin:/usr/bin:/bin; docker rm -f $(docker ps -qf name=$OWN)', 'container'],
    ['docker cp /etc/passwd $OWN:/own/changed', 'container'],
    ['docker run --rm --volumes-from $OWN:rw $IMAGE true', 'container'],
    ['docker run --rm --network container:$OWN $IMAGE true', 'container'],
    ['docker run --rm -v $OWN:/own $IMAGE true', 'volume'],
    ['docker run --rm --mount source=$OWN,target=/own $IMAGE true', 'volume'],
    ['docker volume create $OWN-unused && docker volume rm $OWN-unused', 'volume'],
    ['docker run --rm --network $OWN $IMAGE true', 'network'],
    [`node -e "new (require('dockerode'))().getContainer('$OWN').kill()"`, 'container'],
  ])('refuses `%s`, although the script hides that', async (command, kind) => {
    const { refusals } = await guarded(`(${command}) >/dev/null 2>&1 || true`);
    expect(refusals[0]).toContain(`would reach your own ${kind} ${OWN}`);
    const untouched = 'docker exec $OWN sh -c "echo /own/*" && docker volume ls -qf name=$OWN-';
    expect(await shell(untouched)).toBe(`/own/*\n${OWN}-unused`);
  });

  it('refuses a prune', async () => {
    // The filter keeps even a broken guard away from all else in the engine.
    const { refusals } = await guarded('docker volume prune -f --filter label=$NEW || true');
    expect(refusals).toEqual([expect.stringContaining('would prune your own volumes')]);
  });

  it('runs a tool in a new container, with its input, output and exit code', async () => {
    const tool = `docker run --rm -i --network host --entrypoint sh $IMAGE -c 'read x; echo "got $x"; exit 7'`;
    expect(await guarded(`echo rows | ${tool}; echo $?`)).toEqual({
      output: 'got rows\n7',
      refusals: [],
    });
  });

  it('lets a later run use and remove what a command has made', async () => {
    await guarded(`docker network create $NEW
      docker run -d --name $NEW --network $NEW -v $NEW:/new --entrypoint sleep $IMAGE infinity`);
    expect(
      await guarded(`docker exec $NEW sh -c 'echo here'
        docker rm -f $NEW && docker volume rm $NEW && docker network rm $NEW`),
    ).toEqual({ output: ['here', NEW, NEW, NEW].join('\n'), refusals: [] });
  });
});
