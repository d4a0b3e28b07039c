// A project that has pasted our lines for pgx, for the checks on a healthy server.
package main

import (
	"context"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

type limit func() (context.Context, func())

func configure(config *pgxpool.Config, variant string) limit {
	switch variant {
	case "address-defaults":
		return func() (context.Context, func()) { return context.Background(), func() {} }
	case "address-settings":
		// paste
		return newContext
	}
	panic("unknown variant " + variant)
}

func main() {
	config := must(pgxpool.ParseConfig(os.Getenv("DATABASE_URL")))
	config.MaxConns = 10
	config.MaxConnIdleTime = time.Hour
	newContext := configure(config, os.Args[1])
	pool := must(pgxpool.NewWithConfig(context.Background(), config))
	run := func(statements string) func() (string, error) {
		return func() (string, error) {
			ctx, cancel := newContext()
			defer cancel()
			return onlyError(pool.Exec(ctx, statements))
		}
	}
	serveOperations(operations{
		"orders": run("INSERT INTO orders DEFAULT VALUES; INSERT INTO payments DEFAULT VALUES"),
		"block":  run("SELECT pg_advisory_xact_lock(1)"),
		// A wait for a notification is no query, so it gets no context from the lines.
		"listen": func() (string, error) {
			ctx := context.Background()
			connection := must(pool.Acquire(ctx))
			defer connection.Release()
			must(connection.Exec(ctx, "LISTEN events"))
			return onlyError(connection.Conn().WaitForNotification(ctx))
		},
		"options": func() (string, error) {
			if pool.Config().MaxConnIdleTime == time.Hour {
				return "", nil
			}
			return "MaxConnIdleTime", nil
		},
	})
}
