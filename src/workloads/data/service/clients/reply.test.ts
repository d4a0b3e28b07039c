import { describe, expect, it } from 'vitest';
import type { ShellResult } from '../../../../testbed/shell.ts';
import { type HttpAnswer, type HttpStep, replyOfCommand, replyOfSteps } from './reply.ts';

const stepOf = (status: number | undefined, more?: Partial<HttpAnswer>): HttpStep => ({
  from: 0,
  to: 1,
  answer: status === undefined ? undefined : { status, body: '', ...more },
});

describe('an HTTP request', () => {
  it.each([
    [201, 'accepted'],
    [302, 'accepted'],
    [400, 'refused'],
    [499, 'refused'],
    [500, 'unknown'],
    [undefined, 'unknown'],
  ])('with the status %s is %s', (status, outcome) => {
    expect(replyOfSteps([stepOf(status)]).outcome).toBe(outcome);
  });

  it.each([
    [200, { body: '{"errors":[]}' }, 'refused', '200 (refused)'],
    [303, { location: '/cart?errors=1' }, 'refused', '303 (refused)'],
    [200, { body: '{"data":{}}' }, 'accepted', '200'],
    [500, { body: 'errors' }, 'unknown', '500'],
  ])('with --refused-if, the status %i and %j is %s', (status, more, outcome, inShort) => {
    expect(replyOfSteps([stepOf(status, more)], 'errors')).toMatchObject({ outcome, inShort });
  });

  it('is not refused by a pattern for an empty body because it has no redirect', () => {
    expect(replyOfSteps([stepOf(200, { body: 'ok' })], '^$').outcome).toBe('accepted');
  });

  it('has its body only in the text for error messages', () => {
    const { inFull, ...rest } = replyOfSteps([stepOf(409, { body: 'secret\n  words' })]);
    expect(inFull).toBe('status 409: secret words');
    expect(JSON.stringify(rest)).not.toContain('secret');
  });
});

describe('a command', () => {
  it.each<[string, ShellResult['end'], (number | undefined)[], string, string]>([
    ['exits with 0 on a 409', 0, [409], 'refused', '409'],
    ['fails on a 409', 22, [409], 'refused', '409'],
    ['exits with 0 on a 500', 0, [500], 'unknown', '500'],
    ['exits with 0 on a broken connection', 0, [undefined], 'unknown', 'no reply'],
    ['logs in and is then refused', 0, [200, 409], 'refused', '409'],
    ['is refused and then accepted', 0, [409, 200], 'accepted', '200'],
    ['fails after a 200', 1, [200], 'unknown', 'exit code 1'],
    ['succeeds without HTTP', 0, [], 'accepted', 'exit code 0'],
    ['fails without HTTP', 1, [], 'unknown', 'exit code 1'],
    ['is killed', 'SIGKILL', [], 'unknown', 'SIGKILL'],
  ])('has the right outcome if it %s', (_, end, statuses, outcome, inShort) => {
    const steps = statuses.map((status) => stepOf(status));
    expect(replyOfCommand({ end, output: '' }, steps)).toMatchObject({ outcome, inShort });
  });

  it.each([0, 1])('is refused if its output matches --refused-if, with the exit code %i', (end) => {
    expect(replyOfCommand({ end, output: 'sold out\n' }, [], 'sold out').outcome).toBe('refused');
  });
});
