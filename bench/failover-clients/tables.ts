/** Each request to a service on a database adds a row to both tables, in one transaction. */
export const CREATE_TABLES = ['orders', 'payments'].map(
  (name) => `CREATE TABLE ${name} (id serial PRIMARY KEY)`,
);
