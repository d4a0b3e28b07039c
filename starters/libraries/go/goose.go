//go:build ignore

// Takes and releases the advisory lock with which goose guards its migrations.
// Change the calls and their options to those of your own code.
package main

import (
	"context"
	"database/sql"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/pressly/goose/v3/lock"
)

func main() {
	ctx := context.Background()
	pool := must(sql.Open("pgx", os.Getenv("DATABASE_URL")))
	locker := must(lock.NewPostgresSessionLocker(lock.WithLockTimeout(1, 300)))
	// To test your own function, call it here in place of the library.
	serve(func() error {
		connection, err := pool.Conn(ctx)
		if err != nil {
			return err
		}
		defer connection.Close()
		if err := locker.SessionLock(ctx, connection); err != nil {
			return err
		}
		work(nil)
		return locker.SessionUnlock(ctx, connection)
	})
}
