// goose's locks for migrations, through pgx: an advisory lock, or with `table` a row that it renews.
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
	if variant("table") {
		locker := must(lock.NewPostgresTableLocker(
			lock.WithTableLeaseDuration(lease), lock.WithTableHeartbeatInterval(lease/3),
			lock.WithTableLockTimeout(100*time.Millisecond, 300), lock.WithTableUnlockTimeout(100*time.Millisecond, 3)))
		serve(func() error {
			if err := locker.Lock(ctx, pool); err != nil {
				return err
			}
			work(nil)
			return locker.Unlock(ctx, pool)
		})
	}
	locker := must(lock.NewPostgresSessionLocker(lock.WithLockTimeout(1, 300)))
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
