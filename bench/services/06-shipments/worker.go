package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/hibiken/asynq"
	"github.com/jackc/pgx/v5"
)

// relay hands new outbox rows to the queue. If that fails, the transaction leaves them for the next round.
func relay(ctx context.Context, queue *asynq.Client) error {
	return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		rows, _ := tx.Query(ctx, `UPDATE outbox SET published_at = now() WHERE id IN (
			SELECT id FROM outbox WHERE published_at IS NULL ORDER BY id LIMIT 50 FOR UPDATE SKIP LOCKED) RETURNING reference`)
		references, err := pgx.CollectRows(rows, pgx.RowTo[string])
		for i := 0; err == nil && i < len(references); i++ {
			_, err = queue.EnqueueContext(ctx, asynq.NewTask("label:create", []byte(references[i])), asynq.MaxRetry(200))
		}
		return err
	})
}

// createLabel may run more than once for a shipment, and keeps the first label.
func createLabel(ctx context.Context, task *asynq.Task) error {
	return withDB(ctx, func(ctx context.Context) error {
		_, err := db.Exec(ctx, `INSERT INTO labels SELECT reference, upper(left(md5(reference || postcode), 16))
			FROM shipments WHERE reference = $1 ON CONFLICT DO NOTHING`, string(task.Payload()))
		return err
	})
}

func runWorker() error {
	parsed, err := asynq.ParseRedisURI(os.Getenv("REDIS_URL"))
	check(err)
	redis := parsed.(asynq.RedisClientOpt)
	redis.DialTimeout, redis.ReadTimeout, redis.WriteTimeout = time.Second, time.Second, time.Second
	queue := asynq.NewClient(redis)
	go func() {
		for range time.Tick(200 * time.Millisecond) {
			if err := withDB(context.Background(), func(ctx context.Context) error { return relay(ctx, queue) }); err != nil {
				log.Print(err)
			}
		}
	}()
	return asynq.NewServer(redis, asynq.Config{
		Concurrency:              4,
		DelayedTaskCheckInterval: time.Second,
		RetryDelayFunc:           func(int, error, *asynq.Task) time.Duration { return 3 * time.Second },
	}).Run(asynq.HandlerFunc(createLabel))
}
