/**
 * The layout of servers that the user supplies, and whose protocol the test does not know
 * (`--server`, `--stack`). Scenarios treat several of them as one server.
 */
import { defineLayout } from '../../../model/layout.ts';

export const other = defineLayout({
  roles: {
    other: { words: ['server', 'servers'], storesKeys: true },
  },
  arrangements: {
    other: {
      words: 'your server',
      roles: ['other'],
      abilities: ['erasure', 'sole-server', 'connection-locks'],
      restartLoses: 'unknown',
      grants: 'one',
      needs: 'one',
    },
  },
});
