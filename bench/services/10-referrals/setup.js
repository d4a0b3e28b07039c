const { pool, createBoss } = require('./store');

async function main() {
  await pool.query(`
    CREATE TABLE members (code text PRIMARY KEY, reward int NOT NULL, points bigint NOT NULL DEFAULT 0);
    CREATE TABLE referrals (email text PRIMARY KEY, code text NOT NULL REFERENCES members,
      reward int NOT NULL, rewarded_at timestamptz);
    INSERT INTO members (code, reward) VALUES ('ADA10', 10)`);
  const boss = await createBoss({ migrate: true }).start();
  await boss.createQueue('reward');
  await boss.stop({ graceful: false });
  await pool.end();
}

main();
