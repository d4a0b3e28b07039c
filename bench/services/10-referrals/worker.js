const { pool, createBoss } = require('./store');

const boss = createBoss();

async function reward(jobs) {
  for (const { data } of jobs) {
    await pool.query(
      `
      WITH due AS (
        UPDATE referrals SET rewarded_at = now() WHERE email = $1 AND rewarded_at IS NULL RETURNING code, reward)
      UPDATE members SET points = points + due.reward FROM due WHERE members.code = due.code`,
      [data.email],
    );
  }
}

// The queue records a job's result in the background. If that fails, the job expires and runs again.
process.on('unhandledRejection', (error) => console.warn(error));

async function main() {
  await boss.start();
  await boss.work('reward', { batchSize: 50, pollingIntervalSeconds: 0.5 }, reward);
  setInterval(() => boss.maintain().catch((error) => console.warn(error.message)), 5000);
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
