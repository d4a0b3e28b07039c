// etcd's concurrency.Mutex, with a session for each turn. `listening` stops the work when the session ends.
package main

import (
	"context"
	"os"
	"strings"
)

func main() {
	ctx := context.Background()
	client := must(newClient(config{Endpoints: strings.Split(os.Getenv("ETCD_ENDPOINTS"), ",")}))
	serve(func() error {
		session, err := newSession(client, withTTL(int(lease.Seconds())))
		if err != nil {
			return err
		}
		defer session.Close()
		mutex := newMutex(session, key)
		if err := mutex.Lock(ctx); err != nil {
			return err
		}
		if variant("listening") {
			work(session.Done())
		} else {
			work(nil)
		}
		return mutex.Unlock(ctx)
	})
}
