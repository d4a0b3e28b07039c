// What the programs for Knex share, on PostgreSQL and on MySQL.
import { serve } from './order-service.mjs';
import { keepPolling } from './polling.mjs';

const connection = process.env.DATABASE_URL;

export const config = { client: connection.startsWith('mysql') ? 'mysql2' : 'pg', connection };

export const storeOrder = (knex) =>
  knex.transaction(async (transaction) => {
    await transaction('orders').insert({});
    await transaction('payments').insert({});
  });

export const serveOrders = (knex) => {
  keepPolling(() => knex('payments').max('id'));
  serve(() => storeOrder(knex));
};
