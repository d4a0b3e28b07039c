import type { DatabaseProduct } from '../../product.ts';
import { helloEditor } from './proxy/hello.ts';
import { ReplicaSetMember } from './server.ts';
import { mongoStore } from './store.ts';

export const mongoProduct: DatabaseProduct = {
  scheme: /^mongodb$/,
  command: /(?:^|[\s/])mongod\s/,
  openStore: mongoStore,
  editReplies: helloEditor,
  service: 'mongodb',
  program: 'mongod',
  role: 'other',
  connect: (name, address, ownAddress) => new ReplicaSetMember(name, address, ownAddress),
  variables(host, port) {
    const url = `mongodb://${host}:${port}/app?directConnection=true`;
    return { MONGODB_URL: url, MONGODB_URI: url };
  },
};
