import { expect, it } from 'vitest';
import { writtenDate } from './written-date.ts';

it.each([
  '2026-12-21',
  '2026/12/21',
  '2026-12-21T03:17:00Z',
  '2026-12-21 03:17',
  '21.12.2026',
  '21/12/2026',
  '12/21/2026',
  '21 Dec 2026',
  'December 21st, 2026',
  'Mon Dec 21 2026',
])('%s is that day', (text) => expect(writtenDate(text)).toBe('2026-12-21'));

it('3.4.2026 is in April everywhere', () => expect(writtenDate('3.4.2026')).toBe('2026-04-03'));

it.each(['3/4/2026', '30.2.2026', '2026-13-01', 'soon', '12', ''])(
  '%s is none that is certain',
  (text) => expect(writtenDate(text)).toBeUndefined(),
);
