//go:build ignore

// Connects redsync through redigo. Add the options that your own pools have.
package main

import (
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/redigo"
	client "github.com/gomodule/redigo/redis"
)

func newPool(url string) redis.Pool {
	dial := func() (client.Conn, error) { return client.DialURL(url) }
	return redigo.NewPool(&client.Pool{MaxIdle: 3, Dial: dial})
}
