// redsync's Mutex. `renewing` adds a goroutine that calls Extend.
package main

import (
	"cmp"
	"fmt"
	"os"
	"strings"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
)

func main() {
	var pools []redis.Pool
	for url := range strings.SplitSeq(cmp.Or(os.Getenv("REDIS_URLS"), os.Getenv("REDIS_URL")), ",") {
		pools = append(pools, newPool(url))
	}
	locks := redsync.New(pools...)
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
