// What the programs for mysql2 share.

/** It returns its connection to the pool after an error, whereas a newer `pool.query` discards it. */
export const storeOrder = async (pool) => {
  const connection = await pool.getConnection();
  try {
    await connection.beginTransaction();
    await connection.query('INSERT INTO orders () VALUES ()');
    await connection.query('INSERT INTO payments () VALUES ()');
    await connection.commit();
  } catch (error) {
    await connection.rollback();
    throw error;
  } finally {
    connection.release();
  }
};
