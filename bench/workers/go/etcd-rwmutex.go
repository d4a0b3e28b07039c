// The RWMutex of etcd's recipes, with a session for each turn.
package main

import (
	"os"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
)

func main() {
	isReader = os.Getenv("LOCK_SHARED") != ""
	client := must(clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Getenv("ETCD_ENDPOINTS"), ",")}))
	serve(func() error {
		session, err := concurrency.NewSession(client, concurrency.WithTTL(int(lease.Seconds())))
		if err != nil {
			return err
		}
		defer session.Close()
		mutex := recipe.NewRWMutex(session, key)
		acquire, release := mutex.Lock, mutex.Unlock
		if isReader {
			acquire, release = mutex.RLock, mutex.RUnlock
		}
		if err := acquire(); err != nil {
			return err
		}
		work(nil)
		return release()
	})
}
