// A project that has pasted our lines for go-redis, for the checks on a healthy server.
package main

import (
	"context"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

func connect(variant string) *redis.ClusterClient {
	nodes := strings.Split(strings.ReplaceAll(os.Getenv("REDIS_URLS"), "redis://", ""), ",")
	switch variant {
	case "cluster-defaults":
		return redis.NewClusterClient(&redis.ClusterOptions{Addrs: nodes})
	case "cluster-settings":
		// paste
		return client
	}
	panic("unknown variant " + variant)
}

func main() {
	client := connect(os.Args[1])
	ctx := context.Background()
	serveOperations(operations{
		"orders": func() (string, error) { return onlyError(client.Incr(ctx, "orders").Result()) },
		"listen": func() (string, error) {
			return onlyError(client.Subscribe(ctx, "events").ReceiveMessage(ctx))
		},
		"block": func() (string, error) {
			return onlyError(client.BLPop(ctx, time.Minute, "inbox").Result())
		},
	})
}
