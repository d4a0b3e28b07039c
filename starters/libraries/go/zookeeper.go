//go:build ignore

// Takes and releases go-zookeeper's Lock.
// With the argument `listening`, it stops the work when the connection is lost.
// Change the calls and their options to those of your own code.
package main

import (
	"errors"
	"log"
	"os"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
)

func main() {
	disconnected := make(chan struct{})
	conn, _, err := zk.Connect(strings.Split(os.Getenv("ZOOKEEPER_CONNECT"), ","), lease, zk.WithEventCallback(func(event zk.Event) {
		if variant("listening") && event.State == zk.StateDisconnected {
			select {
			case disconnected <- struct{}{}:
			default: // no work is under way
			}
		}
	}))
	if err != nil {
		log.Fatal(err)
	}
	// To test your own function, call it here in place of the library.
	serve(func() error {
		lock := zk.NewLock(conn, "/"+key, zk.WorldACL(zk.PermAll))
		if err := lock.Lock(); err != nil {
			return err
		}
		work(disconnected)
		// Unlock can be repeated, so a node that a failed one leaves would be the caller's bug.
		for {
			err := lock.Unlock()
			if err == nil || errors.Is(err, zk.ErrNoNode) {
				return nil
			}
			log.Print(err)
			time.Sleep(100 * time.Millisecond)
		}
	})
}
