import type { DatabaseProduct } from '../../product.ts';
import { closeSession, openSession } from './client.ts';
import { helloEditor } from './proxy/hello.ts';
import { ReplicaSetMember } from './server.ts';
import { mongoStore } from './store.ts';

export const mongoProduct: DatabaseProduct = {
  command: /(?:^|[\s/])mongod\s/,
  openStore: mongoStore,
  editReplies: helloEditor,
  service: 'mongodb',
  role: 'other',
  connect: (name, address, ownAddress) => new ReplicaSetMember(name, address, ownAddress),
  async versionAt({ host, port }) {
    // This command needs no login.
    const session = await openSession({ host, port });
    using _ = { [Symbol.dispose]: () => closeSession(session) };
    return String((await session.client.db('admin').command({ buildInfo: 1 }))['version']);
  },
  variables(host, port) {
    const url = `mongodb://${host}:${port}/app?directConnection=true`;
    return { MONGODB_URL: url, MONGODB_URI: url };
  },
};
