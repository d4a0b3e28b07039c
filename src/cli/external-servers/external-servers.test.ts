import { expect, it } from 'vitest';
import { withDefaults } from '../run-flags.ts';
import { usersServersIn } from './external-servers.ts';

it.each(['', ' '])('refuses the empty setup %j', (setup) => {
  const source = { kind: 'program', command: ['shop'], setup } as const;
  expect(() => usersServersIn(withDefaults({ on: 'single', setup }), source)).toThrow(
    '--setup: it names no command',
  );
});
