// redsync: nobody gets the lock while two of five Redis are frozen. Two listeners that never answer
// stand for those. Pass the addresses of three running Redis.
//
//	go mod init reproduction && go get github.com/go-redsync/redsync/v4@v4.18.1 github.com/redis/go-redis/v9@v9.24.1 && go mod tidy
//	go run redsync-frozen-minority.go 127.0.0.1:7001 127.0.0.1:7002 127.0.0.1:7003
package main

import (
	"fmt"
	"log"
	"net"
	"os"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	client "github.com/redis/go-redis/v9"
)

func frozenServer() string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	return listener.Addr().String()
}

func main() {
	addresses := append(os.Args[1:], frozenServer(), frozenServer())
	for _, heedsContext := range []bool{false, true} {
		var pools []redis.Pool
		for _, address := range addresses {
			options := &client.Options{Addr: address, ContextTimeoutEnabled: heedsContext}
			pools = append(pools, goredis.NewPool(client.NewClient(options)))
		}
		began := time.Now()
		err := redsync.New(pools...).NewMutex("orders", redsync.WithExpiry(2*time.Second)).TryLock()
		fmt.Printf("ContextTimeoutEnabled %v: granted %v after %v\n", heedsContext, err == nil, time.Since(began))
	}
}
