//go:build ignore

// Takes and releases the lock of bsm/redislock.
// With the argument `renewing`, a goroutine renews the lock, and stops the work if that fails.
// Change the calls and their options to those of your own code.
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
	// To test your own function, call it here in place of the library.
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
