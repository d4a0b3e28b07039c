package main

import (
	"context"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const relayLock = 7341

type store struct{ pool *pgxpool.Pool }

// write runs one transaction with a deadline. After a failure, its connection is not used again.
func (s store) write(ctx context.Context, work func(context.Context, pgx.Tx) error) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	conn, err := s.pool.Acquire(ctx)
	if err != nil {
		return err
	}
	defer conn.Release()
	err = pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{AccessMode: pgx.ReadWrite}, func(tx pgx.Tx) error {
		return work(ctx, tx)
	})
	if err != nil {
		conn.Conn().Close(ctx)
	}
	return err
}

// relay turns outbox rows into notifications. One instance at a time does it, to keep their order.
func (s store) relay(ctx context.Context) {
	for range time.Tick(2 * time.Second) {
		err := s.write(ctx, func(ctx context.Context, tx pgx.Tx) error {
			var locked bool
			err := tx.QueryRow(ctx, "SELECT pg_try_advisory_xact_lock($1)", relayLock).Scan(&locked)
			if err != nil || !locked {
				return err
			}
			_, err = tx.Exec(ctx, `
				WITH batch AS (
					UPDATE outbox SET relayed_at = now()
					WHERE id IN (SELECT id FROM outbox WHERE relayed_at IS NULL ORDER BY id LIMIT 500)
					RETURNING id, parcel_id, event)
				INSERT INTO notifications SELECT * FROM batch ORDER BY id`)
			return err
		})
		if err != nil {
			slog.Warn("relay failed", "error", err)
		}
	}
}
