// A web service that stores orders, and runs a query twice a second, as the loop of a worker does.
// bench/failover-clients publishes the lines of each case.
package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

type limit func() (context.Context, func())

func unlimited() (context.Context, func()) { return context.Background(), func() {} }

func connect(variant string) (*pgxpool.Config, limit) {
	url := os.Getenv("DATABASE_URL")
	switch variant {
	case "address-defaults":
		return must(pgxpool.ParseConfig(url)), unlimited
	case "address-settings":
		config := must(pgxpool.ParseConfig(url)) // not printed
		config.ConnConfig.ConnectTimeout = 3 * time.Second
		config.MaxConnLifetime = 10 * time.Second
		// Give each query or transaction a context from here.
		newContext := func() (context.Context, func()) {
			return context.WithTimeout(context.Background(), 3*time.Second)
		}
		return config, newContext
	}
	panic("unknown variant " + variant)
}

func main() {
	config, newContext := connect(os.Args[1])
	pool := must(pgxpool.NewWithConfig(context.Background(), config))
	go func() {
		for range time.Tick(time.Second / 2) {
			ctx, cancel := newContext()
			if _, err := pool.Exec(ctx, "SELECT max(id) FROM payments"); err != nil {
				log.Print(err)
			}
			cancel()
		}
	}()
	serveOrders(func() error {
		ctx, cancel := newContext()
		defer cancel()
		return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, "INSERT INTO orders DEFAULT VALUES"); err != nil {
				return err
			}
			_, err := tx.Exec(ctx, "INSERT INTO payments DEFAULT VALUES")
			return err
		})
	})
}
