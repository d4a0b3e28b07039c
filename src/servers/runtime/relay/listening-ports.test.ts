import { expect, it } from 'vitest';
import { listeningPortsIn } from './listening-ports.ts';

it('lists the listening ports of both tables, without the name server of Docker', () => {
  const table = `  sl  local_address rem_address   st tx_queue rx_queue
   0: 0B00007F:0401 00000000:0000 0A 00000000:00000000
   1: 0100007F:240D 00000000:0000 0A 00000000:00000000
   2: 0100007F:0050 0101007F:1538 01 00000000:00000000
   0: 00000000000000000000000000000000:1F40 00000000000000000000000000000000:0000 0A 00000000:00000000`;
  expect(listeningPortsIn(table)).toEqual([8000, 9229]);
});
