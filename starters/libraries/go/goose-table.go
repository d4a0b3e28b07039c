//go:build ignore

// Takes and releases the row with which goose guards its migrations. The library renews it.
// Change the calls and their options to those of your own code.
package main

import (
	"context"
	"database/sql"
	"os"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/pressly/goose/v3/lock"
)

func main() {
	ctx := context.Background()
	pool := must(sql.Open("pgx", os.Getenv("DATABASE_URL")))
	locker := must(lock.NewPostgresTableLocker(
		lock.WithTableLeaseDuration(lease), lock.WithTableHeartbeatInterval(lease/3),
		lock.WithTableLockTimeout(100*time.Millisecond, 300), lock.WithTableUnlockTimeout(100*time.Millisecond, 3)))
	// To test your own function, call it here in place of the library.
	serve(func() error {
		if err := locker.Lock(ctx, pool); err != nil {
			return err
		}
		work(nil)
		return locker.Unlock(ctx, pool)
	})
}
