import type { Signs } from '../../signs.ts';

export const mongoSigns: Signs = {
  scheme: /^mongodb/,
  programs: ['mongod'],
  word: /(^|_)MONGO_?(DB_)?HOST$/,
  image: /^mongo(db)?\d*$/,
  server: /\bmongod\b/,
  client: /(^|\s)mongo(sh|dump|restore|import|export|s)?\s/,
  variable: /^(MONGO_INITDB_|MONGODB_ROOT_PASSWORD)/,
  dataFolder: /^\/(data\/db|bitnami\/mongodb)/,
  port: 27_017,
  portOption: /--port[ =]["']?(\d+)/,
  portVariables: ['MONGODB_PORT_NUMBER'],
};
