//go:build ignore

// Takes and releases etcd's concurrency.Mutex, with a session for each turn.
// With the argument `listening`, it stops the work when the session ends.
// Change the calls and their options to those of your own code.
package main

import (
	"context"
	"os"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func main() {
	ctx := context.Background()
	client := must(clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Getenv("ETCD_ENDPOINTS"), ",")}))
	// To test your own function, call it here in place of the library.
	serve(func() error {
		session, err := concurrency.NewSession(client, concurrency.WithTTL(int(lease.Seconds())))
		if err != nil {
			return err
		}
		defer session.Close()
		mutex := concurrency.NewMutex(session, key)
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
