//go:build ignore

// Takes and releases the Lock of Consul's API, which renews it, and closes a channel when it is lost.
// Change the calls and their options to those of your own code.
package main

import (
	"time"

	"github.com/hashicorp/consul/api"
)

func main() {
	client := must(api.NewClient(api.DefaultConfig()))
	ttl := max(lease, 10*time.Second) // Consul allows no shorter session
	// To test your own function, call it here in place of the library.
	serve(func() error {
		lock := must(client.LockOpts(&api.LockOptions{Key: key, SessionTTL: ttl.String(), LockDelay: time.Second}))
		lost, err := lock.Lock(nil)
		if err != nil {
			return err
		}
		work(lost)
		return lock.Unlock()
	})
}
