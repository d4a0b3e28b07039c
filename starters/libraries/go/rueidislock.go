//go:build ignore

// Takes and releases rueidislock's lock, with the options that its README gives for one Redis.
// The library renews the lock, and cancels the holder's context when it is lost.
// Change the calls and their options to those of your own code.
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
	// To test your own function, call it here in place of the library.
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
