// cirello.io/pglock, a row that a heartbeat renews.
package main

import (
	"database/sql"
	"os"

	"cirello.io/pglock"
	_ "github.com/lib/pq"
)

func main() {
	database := must(sql.Open("postgres", os.Getenv("DATABASE_URL")))
	owner := pglock.WithOwner(os.Getenv("CONTENDER"))
	client := must(pglock.New(database, owner, pglock.WithLeaseDuration(lease), pglock.WithHeartbeatFrequency(lease/3)))
	serve(func() error {
		lock, err := client.Acquire(key)
		if err != nil {
			return err
		}
		work(nil)
		return lock.Close()
	})
}
