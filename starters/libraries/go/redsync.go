//go:build ignore

// Takes and releases redsync's Mutex.
// With the argument `renewing`, a goroutine renews the lock, and stops the work if that fails.
// Change the calls and their options to those of your own code.
package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
)

func main() {
	urls := os.Getenv("REDIS_URLS")
	if urls == "" {
		urls = os.Getenv("REDIS_URL")
	}
	var pools []redis.Pool
	for _, url := range strings.Split(urls, ",") {
		pools = append(pools, newPool(url))
	}
	locks := redsync.New(pools...)
	// To test your own function, call it here in place of the library.
	serve(func() error {
		mutex := locks.NewMutex(key, redsync.WithExpiry(lease))
		if err := mutex.Lock(); err != nil {
			return err
		}
		if variant("renewing") {
			workRenewing(func() error {
				if ok, err := mutex.Extend(); !ok {
					return fmt.Errorf("not extended: %v", err)
				}
				return nil
			})
		} else {
			work(nil)
		}
		_, err := mutex.Unlock()
		return err
	})
}
