/** The layout of MongoDB, which is a standalone database and so has no arrangement of servers. */
import { defineLayout } from '../../../model/layout.ts';

export const mongodb = defineLayout({
  roles: { mongodb: {} },
  arrangements: {},
  downloads: { mongod: 'https://www.mongodb.com/try/download/community' },
});
