/** The user's servers, of any kind. Stories treat several of them as one. */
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
      grants: 'one',
      needs: 'one',
    },
  },
});
