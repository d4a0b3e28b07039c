import { expect, it } from 'vitest';
import { publishedPorts } from './port-access.ts';

it('leaves out ports that an image exposes and nobody has published', () => {
  const listed = {
    '16401/tcp': [{ HostPort: '32768' }],
    '6379/tcp': null,
    '18474/tcp': [{ HostPort: '32769' }],
  };
  expect([...publishedPorts(listed)]).toEqual([
    [16401, 32768],
    [18474, 32769],
  ]);
});
