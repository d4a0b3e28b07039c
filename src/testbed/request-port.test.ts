import { expect, it } from 'vitest';
import type { ServiceOptions } from '../model/service.ts';
import { InstanceResources } from './instance-resources.ts';
import { templatesWithPort } from './request-port.ts';

const PAY = { requests: [{ name: 'pay', http: { method: 'POST', path: '/pay' } }] };
const sourceOf = (service: ServiceOptions, ...words: string[]) =>
  ({ kind: 'program', command: ['shop', ...words], service }) as const;

it('gives each instance its PORT without any --env, as in a replay', async () => {
  using resources = new InstanceResources(
    { source: sourceOf(PAY), on: 'single', environment: {} },
    'request-port-test',
  );
  const { variables, values } = await resources.create('c1');
  expect(variables).toEqual({ PORT: '{listen}' });
  expect(values['listen']).toMatch(/^\d+$/);
});

it('adds nothing if the program gets {listen} in another way', () => {
  expect(templatesWithPort(sourceOf(PAY, '{listen}'), {}, false).variables).toEqual({});
  const environment = { HTTP: ':{listen}', PORT: '9' };
  expect(templatesWithPort(sourceOf(PAY), environment, false).variables).toEqual(environment);
});

it('gives a port for a command only if the command uses it', () => {
  const variablesFor = (command: string) =>
    templatesWithPort(sourceOf({ requests: [{ name: 'a', command }] }), {}, false).variables;
  expect(variablesFor('./import {listen}')).toEqual({ PORT: '{listen}' });
  expect(variablesFor('./enqueue')).toEqual({});
});

it('still sets PORT if {listen} stands only in the URL of the application', () => {
  const environment = { APP_URL: 'http://localhost:{listen}/shop' };
  expect(templatesWithPort(sourceOf(PAY), environment, false).variables['PORT']).toBe('{listen}');
});
