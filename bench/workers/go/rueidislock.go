// rueidislock with the options that its README gives for one Redis. It renews, and cancels the holder's context at a loss.
package main

import (
	"context"
	"os"

	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"
)

func main() {
	locks := must(rueidislock.NewLocker(rueidislock.LockerOption{
		ClientOption:   rueidis.MustParseURL(os.Getenv("REDIS_URL")),
		KeyMajority:    1,
		KeyValidity:    lease,
		NoLoopTracking: true,
	}))
	serve(func() error {
		held, release, err := locks.WithContext(context.Background(), key)
		if err != nil {
			return err
		}
		defer release()
		work(held.Done())
		return nil
	})
}
