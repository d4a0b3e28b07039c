// Connects redsync through go-redis 8.
package main

import (
	client "github.com/go-redis/redis/v8"
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v8"
)

func newPool(url string) redis.Pool {
	return goredis.NewPool(client.NewClient(must(client.ParseURL(url))))
}
