import { expect, it } from 'vitest';
import { parseMessage } from './program-message.ts';

it.each([
  ['try orders', { type: 'try', key: 'orders' }],
  ['\uFEFFTRY orders\r', { type: 'try', key: 'orders' }],
  ['try orders cancellable as=2', { type: 'try', key: 'orders', cancellable: true, asker: 2 }],
  ['try orders as=0', { type: 'try', key: 'orders', unreadable: 'as=0' }],
  ['refused orders as=2 taken', { type: 'refused', key: 'orders', reason: 'taken', asker: 2 }],
  ['renewed orders', { type: 'renewed', key: 'orders' }],
  ['enter orders', { type: 'enter', key: 'orders' }],
  [
    'enter orders fencing=12 token=a=b validity=5800',
    { type: 'enter', key: 'orders', fencing: '12', token: 'a=b', validity: 5_800 },
  ],
  ['enter orders fencing=0x2A', { type: 'enter', key: 'orders', fencing: '42' }],
  ['enter orders fencing=0042 later', { type: 'enter', key: 'orders', fencing: '42' }],
  [
    'enter orders fencing=none token=',
    { type: 'enter', key: 'orders', unreadable: 'fencing=none' },
  ],
  ['enter orders permits=3', { type: 'enter', key: 'orders', permits: 3 }],
  ['enter orders permits=many', { type: 'enter', key: 'orders', unreadable: 'permits=many' }],
  ['enter orders shared', { type: 'enter', key: 'orders', shared: true }],
  ['enter orders permits=1', { type: 'enter', key: 'orders' }],
  ['enter orders fencing=', { type: 'enter', key: 'orders', unreadable: 'fencing=' }],
  [
    'enter orders fencing=2 validity=soon',
    { type: 'enter', key: 'orders', fencing: '2', unreadable: 'validity=soon' },
  ],
  ['refused orders', { type: 'refused', key: 'orders', reason: 'it gave no reason' }],
  [
    'lost orders the watchdog says so',
    { type: 'lost', key: 'orders', reason: 'the watchdog says so' },
  ],
])('understands %j', (line, message) => {
  expect(parseMessage(line)).toEqual(message);
});

it.each([
  '',
  'try',
  'try again in a second',
  'entering orders',
  'retry orders',
  'renewed orders in 3 ms',
  'I enter orders',
])('finds no message in %j', (line) => {
  expect(parseMessage(line)).toBeUndefined();
});
