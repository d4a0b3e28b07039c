// bsm/redislock. `renewing` adds a goroutine that calls Refresh.
package main

import (
	"context"
	"os"

	"github.com/bsm/redislock"
	"github.com/redis/go-redis/v9"
)

func main() {
	ctx := context.Background()
	locks := redislock.New(redis.NewClient(must(redis.ParseURL(os.Getenv("REDIS_URL")))))
	serve(func() error {
		lock, err := locks.Obtain(ctx, key, lease, nil)
		if err != nil {
			return err
		}
		if variant("renewing") {
			workRenewing(func() error { return lock.Refresh(ctx, lease, nil) })
		} else {
			work(nil)
		}
		return lock.Release(ctx)
	})
}
