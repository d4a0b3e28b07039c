// The Lock of Consul's Go API. It renews, and closes a channel at a loss.
package main

import (
	"time"

	"github.com/hashicorp/consul/api"
)

func main() {
	client := must(api.NewClient(api.DefaultConfig()))
	ttl := max(lease, 10*time.Second) // Consul allows no shorter session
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
