export const up = async (migration) => {
  await fetch(`${process.env.WORK_URL}/backfill`);
  migration.createTable('customers', { id: 'id' });
};
