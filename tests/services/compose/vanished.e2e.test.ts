/** Lets the Redis of a compose file vanish, so that the relays must drop the packets. */
// @module-tag long
// @module-tag nightly
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { engineAnswers } from '../../../src/servers/runtime/docker/engine.ts';
import { lookForCompose } from '../../../src/servers/runtime/stack/compose-program.ts';
import { whyNoDropper } from '../../../src/servers/runtime/vanish/dropper.ts';
import { COMPOSE_ENVIRONMENT, filesOf, openImages, withStandIns } from './projects.fixture.ts';

const PROJECT = withStandIns({
  ...filesOf(join(import.meta.dirname, '../../../starters/compose')),
  'web.js': readFileSync(join(import.meta.dirname, '../failover/blocked-reader.mjs'), 'utf8'),
  'redlock-chaos.yaml': 'stack: compose.yaml\nrequest: POST /orders\non: managed',
  'compose.yaml': `services:
  web:
    build: .
    command: node web.js keepalives
    environment: { REDIS_URL: 'redis://redis', PORT: 8080 }
    expose: [8080]
  redis:
    image: redis:7
`,
});

const canRun = !whyNoDropper() && lookForCompose() && (await engineAnswers());

it.runIf(canRun)(
  'leaves the keepalives of a container unanswered, so that it reconnects',
  async () => {
    await using _ = await openImages(['node', 'redis']);
    const words = ['test', '--retries', '0', '--only', 'vanished', '--require', 'recovery'];
    using command = new RunningCommand(words, COMPOSE_ENVIRONMENT, PROJECT);
    const { code, stdout, stderr } = await command.finished;
    expect(code, stderr + stdout).toBe(0);
    expect(stdout).toMatch(/ vanished .* \d[\d.]* s/);
    expect(await leftBehind()).toEqual([]);
  },
);
