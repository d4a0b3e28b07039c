//go:build ignore

// Connects redsync through go-redis. Add the options that your own clients have.
package main

import (
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	client "github.com/redis/go-redis/v9"
)

func newPool(url string) redis.Pool {
	return goredis.NewPool(client.NewClient(must(client.ParseURL(url))))
}
